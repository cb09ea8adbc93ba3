/* What a launcher does on every platform before the real compiler takes over. */
#pragma once

#include "call.h"

enum fallback_reason { NO_NODE, NODE_LOST };

/* Kills children and removes temporary files. Safe in a signal handler while the launcher waits. */
void clean_up(void);

/* Cleans up, and says where the compile runs. Fails instead if the user has ruled out a local compile. */
void prepare_fallback(const struct call *call, enum fallback_reason why);

/* Queries and piped compiles need no slot: they could deadlock waiting for the compiler that feeds them. */
bool needs_no_slot(char *const *args);
