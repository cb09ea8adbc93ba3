/*
 * Keeps the tracer and the threads that it resumes on one core, while they stop very often. They take turns, so left to itself
 * the kernel keeps them on two cores, and wakes an idle one twice for each stop. In a virtual machine, that takes twenty times as
 * long as a switch on one core. The command never sees this: its threads are released before they ask for their cores or start
 * others.
 */
#ifndef HG_CORES_H
#define HG_CORES_H

#include "threads.h"

/* Call this when a thread is about to make a system call. `rule` may be NULL. */
void note_call_for_cores(struct thread *thread, const struct rule *rule);

/* Call this before a thread is resumed. */
void bind_to_own_core(struct thread *thread);

/* Put this around each wait. Only then does a timer release the threads, so that those which compute for long spread out again. */
void set_waiting(bool yes);

/* Call this before the tracer exits, or waits for the node. */
void release_cores(void);

#endif
