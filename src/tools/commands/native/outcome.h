/* Tells the node what a successful command has read and done. Spec: src/tools/commands/messages.ts */
#ifndef HG_OUTCOME_H
#define HG_OUTCOME_H

#include "command.h"

/* Returns when the node has read the outputs. */
void report_outcome(double cpu_ms, bool is_quick);

#endif
