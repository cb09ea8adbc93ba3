/* Tells the node what a successful command has read and done. Spec: src/tools/commands/messages.ts */
#pragma once

#include "command.h"

/* Returns when the node has read the outputs. */
void report_outcome(double cpu_ms, bool is_quick);
