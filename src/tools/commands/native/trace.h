/*
 * Traces a command. There is no seccomp filter, which could never be removed again. So the tracer only has to exit, and the
 * command can gain privileges or start a debugger.
 */
#ifndef HG_TRACE_H
#define HG_TRACE_H

#include "command.h"

/* Returns only in the process that is to become the command. */
void observe(void);

/* Ends the tracer, because the command cannot be cached. The reasons are listed in src/execution/calls/command-log.ts. */
_Noreturn void give_up(const char *reason, const char *cause);

/* Whether a process or thread belongs to the command. */
bool is_traced_thread(pid_t id);

#endif
