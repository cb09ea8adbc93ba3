/*
 * A build that has started without a node has a FIFO in the state directory, until a node knows of it. Its calls write one
 * byte each to it. Overview: docs/development/build-start.md
 */
#pragma once

#include "platform.h"

/* Any of these has the node started. The first two are counted for the summary. */
enum early_event { COMPILE_CACHED = 'h', COMPILE_RAN = 'c', OTHER_CALL = 'o' };

/* Creates the FIFO, and returns the descriptor to read it from, or -1. */
int open_start_fifo(const char *build, bool may_go_ahead);
/* Safe in a signal handler, and safe to repeat. */
void close_start_fifo(void);

/* What a call may do, going by its build's FIFO. */
enum start_phase { NODE_KNOWS_BUILD, MUST_WAIT, MAY_GO_AHEAD };
enum start_phase find_start_fifo(void);
/* Does nothing unless `find_start_fifo` has found one. */
void tell_build(enum early_event event);
/* Returns when the FIFO is gone, or nobody reads it any more. */
void await_end_of_start(void);
