/*
 * The host directories that a compile sees: what compilers need to run, but no headers or library sources, so that a
 * compile gives the same result on every worker. Mirrored in shown-paths.ts.
 */
#pragma once

#include "../launcher/platform.h"

/* Calls `show` for each path under `host` that is exposed by default. */
int show_defaults(const char *host, int (*show)(const char *));

/*
 * Detects changes in the host directories that the template was built from. Adding, removing or replacing an entry
 * updates a directory's ctime, so a few `lstat` calls show whether the template is current.
 */

/* Starts watching a directory under `host`. Call this before reading the directory. */
void watch_directory(const char *host, const char *folder);

void clear_watches(void);

int watches_unchanged(void);
