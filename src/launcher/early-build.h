/* Supervises a build that has started without a node, and starts one when a call needs it. Overview: docs/development/build-start.md */
#pragma once

#include "children.h"
#include "saved-build.h"

#include <sys/types.h>

/* Fills in `run`. False if the build must start through Node.js. */
bool prepare_early_build(const struct call *call, struct run *run);

/* Returns true as soon as a node is connected, and false when the build has ended without one. The build is not reaped. */
bool await_node(pid_t build);

/* The summary of a build that has ended without a node. NULL if the user has been told that none could be started. */
const char *early_summary(int64_t elapsed_ms);

/*
 * If the node is still starting, this leaves a process behind that waits for it. Returns true only in that process, when it
 * is connected.
 */
bool await_node_in_background(void);
