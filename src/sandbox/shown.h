/*
 * The host directories that a compile sees: what compilers need to run, but no headers or library sources, so that a
 * compile gives the same result on every worker. Mirrored in shown-paths.ts.
 */
#ifndef HYBRIDGRID_SHOWN_H
#define HYBRIDGRID_SHOWN_H

#include "platform.h"

/* Calls `show` for each path under `host` that is exposed by default. */
int show_defaults(const char *host, int (*show)(const char *));

#endif
