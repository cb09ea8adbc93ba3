/*
 * Detects changes in the host directories that the template was built from. Adding, removing or replacing an entry
 * updates a directory's ctime, so a few `lstat` calls show whether the template is current.
 */
#ifndef HYBRIDGRID_WATCH_H
#define HYBRIDGRID_WATCH_H

#include "platform.h"

/* Starts watching a directory under `host` (see shown.h). Call this before reading the directory. */
void watch_directory(const char *host, const char *folder);

void clear_watches(void);

int watches_unchanged(void);

#endif
