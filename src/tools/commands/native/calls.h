/* Turns the system calls of a command into its inputs and effects. */
#pragma once

#include "threads.h"

/* Call this when a thread has stopped before or after a system call. */
void handle_call(struct thread *thread);

/* Call this when the command has ended. An io_uring that is still mapped may hold unchecked requests. */
void check_rings_closed(void);
