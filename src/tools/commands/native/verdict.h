/* What decides about a command besides its paths: the other inputs (src/tools/commands/inputs.ts), or why it cannot be cached. */
#pragma once

#include "command.h"

#include <limits.h>

/* The tracer leaves this for the supervisor, which knows in the end how long the command has taken. */
extern struct verdict {
  /* Empty unless the tracer has given up. The reasons are listed in src/execution/calls/command-log.ts. */
  char reason[32], cause[PATH_MAX];
  /* Negative unless the tracer has seen the command end. */
  double cpu_ms;
} *verdict;

/* Puts the verdict into memory that this process shares with its children. */
bool share_verdict(void);

/* Ends the tracer. The command goes on untouched. */
_Noreturn void give_up(const char *reason, const char *cause);

/* What `give_up` must undo first, or NULL. */
extern void (*before_leaving)(void);

/* Finds the states of all inputs without a path. Call this before the tracer starts. */
void save_facts(void);

/* Makes the result depend on such an input, as `t` for the terminal. `input` must be a constant. */
void note_fact(const char *input);

/* Keeps what the node has said about an inner call, apart from paths, until the report. */
void note_learned(const char *item);

/* Adds both to the report of a run. */
void put_facts(struct bytes *json);
