/*
 * A pool is a tmpfs that keeps one client's files between its compiles. It holds numbered files, and numbered views:
 * directory trees of hard links to those files. A sandbox brings one view up to date and mounts parts of it read-only.
 * The node decides what is where (file-pool.ts). A pool never holds a symlink.
 */
#ifndef HYBRIDGRID_POOL_H
#define HYBRIDGRID_POOL_H

#include "platform.h"

/* Mounts an empty pool in the supervisor's namespace, unless it exists. */
int open_pool(uint32_t pool, const char *options);

/* Unmounts a pool. Its memory is freed with the last namespace that has a part of it. */
void close_pool(uint32_t pool);

/*
 * Processes the list of a COMMAND_PREPARE, whose mounts go below `root`. The caller must have its own mount namespace,
 * in which the pool is read-only afterwards.
 */
int mount_view(uint32_t pool, int store, char *list, const char *end, const char *root);

#endif
