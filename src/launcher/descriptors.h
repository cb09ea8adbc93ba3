/* Helpers for descriptors that children do not inherit and that never take the number of a closed standard stream. */
#pragma once

#include "platform.h"

/* The lowest descriptor kept open across exec: a compiler may mistake 3 and 4 for make's jobserver. */
enum { KEPT_DESCRIPTOR_MIN = 64 };

/* Marks the result of `open`, `socket` and the like close-on-exec, and moves it above stderr. */
int private_descriptor(int fd);

/* False if stdout or stderr is closed. A compiler's behaviour then depends on which file gets that descriptor. */
bool can_print(void);

/* `pipe` with private descriptors. */
int open_pipe(int ends[2]);

/* Writes all bytes, retrying partial writes. Returns false on error. */
bool write_all(int fd, const void *bytes, size_t count);

/* The contents of a small /proc or /sys file, or "" if it is missing. Valid until the next call. */
const char *system_text(const char *path);
