/* The process that traces an observed program. Both `observe` and the sandbox use it. */
#ifndef HG_TRACER_H
#define HG_TRACER_H

#include <stdbool.h>
#include <stdio.h>
#include <sys/types.h>

/* Starts to trace `program` and its future descendants. */
bool attach_to(pid_t program);

/*
 * Logs their calls until the last one has ended, because filtered calls would fail without a tracer. Unless the program
 * has called `filter_calls`, it is stopped at every call. Returns the program's wait status.
 */
int follow(pid_t program, FILE *log, bool is_filtered);

#endif
