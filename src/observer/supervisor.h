/*
 * The parent of an observed program and of its tracer. It reaps both, because an orphan stays a zombie in a container whose
 * first process never waits. The tracer cannot be that parent itself: it has to stay for as long as a daemon is traced.
 */
#ifndef HG_SUPERVISOR_H
#define HG_SUPERVISOR_H

#include <sys/types.h>

/* Like `fork`. The child is killed if its parent dies, and the parent has to call `supervise`. */
pid_t fork_program(void);

/* Waits for both children, and ends as the program did. `tracer` is negative if it could not be started. */
_Noreturn void supervise(pid_t program, pid_t tracer);

#endif
