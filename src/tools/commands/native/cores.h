/*
 * Keeps the tracer and the threads that it resumes on one core. They take turns, so left to itself the kernel keeps them on two
 * cores, and wakes an idle one twice for each stop. In a virtual machine, that takes twenty times as long as a switch on one core.
 * The command never sees this: its threads are released before they ask for their cores or start others.
 */
#ifndef HG_CORES_H
#define HG_CORES_H

#include "threads.h"

/* Call this when a thread is about to make a system call. `rule` may be NULL. */
void note_call_for_cores(struct thread *thread, const struct rule *rule);

/* Call this before a thread is resumed. */
void bind_to_own_core(struct thread *thread);

/* Call this whenever a wait has ended. A timer interrupts it, so that threads which compute for long may spread out again. */
void release_cores_if_due(void);

/* Call this before the tracer exits, or waits for the node. */
void release_cores(void);

#endif
