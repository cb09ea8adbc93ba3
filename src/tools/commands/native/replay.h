/* Repeats the effects of a command. Spec: src/tools/commands/records.ts */
#pragma once

#include "command.h"

/* Takes the summary and the effects of a result's record. Exits as the command did, unless they cannot be carried out. */
void replay(struct fields record);
