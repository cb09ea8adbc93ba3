/* What files.c needs of the operating system. Functions that return an `int` give 0 or an errno. */
#pragma once

#include "platform.h"

/* Creates the file that will replace `path`. If `fd` is set, the file exists, even after an error. */
int create_temporary(const char *path, uint32_t mode, char **temporary_path, int *fd);

/* Sets `fd` unless the file cannot be opened. */
int open_to_read(const char *path, int *fd, uint64_t *size);

/* Unless `is_atomic`, nothing may be at `path` for a moment. */
int replace_file(const char *temporary_path, const char *path, bool is_atomic);

/* Removes a file, or a directory with the files in it. */
void remove_temporary(const char *path);
