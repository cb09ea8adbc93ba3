/*
 * A tracer such as strace or proot may record the files that a compiler opens, or show it other ones. So the compiler has to
 * run in the traced process. src/base/system/traced.ts does the same, but only for tracers that /proc shows.
 */
#pragma once

#include <stdbool.h>

/* Whether a program other than our observer traces this process, unless the user has us ignore that. */
bool is_traced(void);

/* The process that observes the command to which this call belongs (src/tools/commands), or 0. */
long command_tracer(void);
