/*
 * Places a client's input tree. After dropping privileges and before exec, the sandbox process copies the files from
 * the content-addressed store, following a list that the node wrote into its root.
 */
#ifndef HYBRIDGRID_PLACE_H
#define HYBRIDGRID_PLACE_H

#include "platform.h"

/* Removes the list and creates everything in it. */
int place_tree(int store, uint32_t *step);

#endif
