/* Which system calls are observed, and how they are recorded. */
#ifndef HG_SYSTEM_CALLS_H
#define HG_SYSTEM_CALLS_H

#include <stdbool.h>
#include <stdio.h>
#include <sys/types.h>

#if defined(__LP64__) && (defined(__x86_64__) || defined(__aarch64__))
#define CAN_OBSERVE 1
#else
#define CAN_OBSERVE 0
#endif

/* Stops this process and its descendants for the tracer at every call that is not known to be harmless. */
bool filter_calls(void);

/* Keeps the log short, for a reader that needs only the first of equal records. It then ends with the files left behind. */
void omit_repeated_records(void);

/* Logs the call at which `thread` has stopped, unless it is harmless. Returns whether it starts a privileged program. */
bool record_call(FILE *log, pid_t program, pid_t thread);

/* Whether a macro has started this process, as opposed to rustc. */
bool is_of_macro(pid_t program, pid_t process);

/* If `thread` has faulted at the trap for an import (import-traps.h), logs that, repairs the thread and returns true. */
bool record_import(FILE *log, pid_t thread);

#endif
