/* What the paths in /dev, /proc and /sys mean for a command. */
#pragma once

#include "paths.h"

/* Whether it is an input that something is at this path of the kernel, or that nothing is. */
bool is_kernel_input(const char *path);

/* Makes it an input of every command whether the files exist that malloc may read. */
void note_allocator_files(void);

/* Call this before a file of the kernel is opened. It ends the observation unless the file is known. */
void check_kernel_file(const struct entry *entry, bool is_written);
