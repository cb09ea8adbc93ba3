/*
 * Places a client's input tree. After dropping privileges and before exec, the sandbox process copies the files from
 * the content-addressed store, following a list that the node wrote into its root.
 */
#ifndef HYBRIDGRID_PLACE_H
#define HYBRIDGRID_PLACE_H

#include "platform.h"

/* The next NUL-terminated string, or NULL at the end of the list. */
char *next_string(char **next, const char *end);

/* Copies `from` in the store to `name` in the current directory. Neither follows a symlink nor overwrites a file. */
int place_file(int store, const char *from, const char *name, const char *seconds);

/* Removes the list and creates everything in it. */
int place_tree(int store, uint32_t *step);

#endif
