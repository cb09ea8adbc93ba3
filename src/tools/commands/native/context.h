/*
 * The context of a run: the variables of the session, and the facts about the machine that nearly every program asks for.
 * They are not part of a key. A result says which of them must be as they were. Spec: src/tools/commands/context.ts
 */
#pragma once

#include "command.h"

/* Call this when the command has its name. */
void find_context(void);

/* Items of the form `INPUT=DIGEST`, sorted. Ends with NULL. */
char *const *context_items(void);

/* The digest of an input's value. NULL if it is not in the context. */
const char *state_in_context(const char *input);

/* Whether the context has this digest without the inputs in `ignored`. */
bool has_context(struct fields ignored, const char *digest);
