/* Which system calls are observed, and how they are recorded. */
#ifndef HG_SYSTEM_CALLS_H
#define HG_SYSTEM_CALLS_H

#include <stdbool.h>
#include <stdio.h>
#include <sys/types.h>

/* Stops this process and its descendants for the tracer at every call that is not known to be harmless. */
bool filter_calls(void);

/* Logs the call at which `thread` has stopped. */
void record_call(FILE *log, pid_t program, pid_t thread);

#endif
