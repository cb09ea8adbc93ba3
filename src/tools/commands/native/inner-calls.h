/*
 * A compiler call within a command goes to the node as usual. The node, a peer or the cache may then read the headers in its
 * place, so the node has to say what the call depends on. A launcher that becomes the compiler is observed like any program.
 */
#ifndef HG_INNER_CALLS_H
#define HG_INNER_CALLS_H

#include "paths.h"
#include "threads.h"

void begin_inner_call(void);

/* Call this when a launcher has exited, before its parent hears of that. */
void end_inner_call(const struct thread *launcher);

#endif
