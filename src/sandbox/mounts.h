/*
 * Makes mounts read-only on every kernel that Node supports, and watches for host mounts that change what sandboxes
 * should see.
 */
#ifndef HYBRIDGRID_MOUNTS_H
#define HYBRIDGRID_MOUNTS_H

#include "platform.h"

int is_within(const char *path, const char *folder);

/* Makes every mount at or under `folder` read-only and nosuid. */
int make_read_only(const char *folder);

void watch_mounts(void);

/* Whether the host has mounted or unmounted anything since the last call. */
int mounts_changed(void);

#endif
