/*
 * Saves and restores the inherited process state that Node.js changes at startup: the open file limit, ignored and
 * blocked signals, and descriptors. Read by src/cli/build/process-state.ts.
 */
#pragma once

#include "constants.h"
#include "platform.h"

/* Writes the state of this process into its environment. */
void record_process_state(void);

/* Restores the recorded state, if any, and execs the command. */
_Noreturn void exec_restored(char **command);

/* Whether all these strings are valid UTF-8. Node.js would corrupt any that is not. */
bool all_utf8(char *const *strings);
