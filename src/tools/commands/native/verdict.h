/* Why a command cannot be cached. The tracer leaves that for the supervisor, which knows in the end how long it has taken. */
#ifndef HG_VERDICT_H
#define HG_VERDICT_H

#include "command.h"

#include <limits.h>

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

#endif
