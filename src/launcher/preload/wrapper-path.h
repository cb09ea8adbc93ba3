/*
 * Build tools see the user's own PATH, because this library intercepts their compilers. Any other program (just, go,
 * ccache) gets a PATH with a wrapper directory before each compiler directory.
 */
#pragma once

#include "../platform.h"

/* Writes the extended `PATH=` entry to `out` unless that is NULL. Returns its size, including the NUL. */
size_t add_wrappers(const char *variable, char *out);
