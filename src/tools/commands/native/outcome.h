/* Tells the node what a successful command has read and done. Spec: src/tools/commands/messages.ts */
#ifndef HG_OUTCOME_H
#define HG_OUTCOME_H

#include "command.h"

/* Finds the states of the inputs without a path. Call this before the tracer starts. */
void save_facts(void);

/* Makes the result depend on such an input, as `t` for the terminal. */
void note_fact(char kind);

/* Keeps what the node has said about an inner call, apart from paths, until the report. */
void note_learned(const char *item);

/* Returns when the node has read the outputs. */
void report_outcome(double cpu_ms);

#endif
