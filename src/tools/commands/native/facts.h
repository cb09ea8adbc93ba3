/* The inputs of a command that have no path. src/tools/commands/inputs.ts lists them. */
#ifndef HG_FACTS_H
#define HG_FACTS_H

#include "command.h"

#include "../../../launcher/wire.h"

/* Finds the states of all of them. Call this before the tracer starts. */
void save_facts(void);

/* Makes the result depend on one of them, as `t` for the terminal. `input` must be a constant. */
void note_fact(const char *input);

/* Keeps what the node has said about an inner call, apart from paths, until the report. */
void note_learned(const char *item);

/* Adds both to the report of a run. */
void put_facts(struct bytes *json);

#endif
