/* Follows a command's records to its result. Spec: src/tools/commands/records.ts */
#pragma once

#include "command.h"

/* Exits after a hit. Otherwise it sets `command.looked`, and returns whether the command is worth observing. */
bool look_up(void);

/* Whether `command.looked` covers this input in this state. */
bool is_covered(const char *input, const char *state);
