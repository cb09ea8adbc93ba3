/*
 * Places a client's input tree. After dropping privileges and before exec, the sandbox process copies the files from
 * the content-addressed store, following a list that the node wrote into its root.
 */
#pragma once

#include "../launcher/platform.h"

/* The next NUL-terminated string, or NULL at the end of the list. */
char *next_string(char **next, const char *end);

/* Removes the list and creates everything in it. */
int place_tree(int store, uint32_t *step);

/*
 * A pool is a tmpfs that keeps one client's files between its compiles. It holds numbered files, and numbered views:
 * directory trees of hard links to those files. A sandbox brings one view up to date and mounts parts of it read-only.
 * The node decides what is where (client-pools.ts). A pool never holds a symlink.
 */

/* Mounts an empty pool in the supervisor's namespace, unless it exists. */
int open_pool(uint32_t pool, const char *options);

/* Unmounts a pool. Its memory is freed with the last namespace that has a part of it. */
void close_pool(uint32_t pool);

/*
 * Processes the list of a COMMAND_PREPARE, whose mounts go below `root`. The caller must have its own mount namespace,
 * in which the pool is read-only afterwards.
 */
int mount_view(uint32_t pool, int store, char *list, const char *end, const char *root);
