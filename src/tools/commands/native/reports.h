/* Tells the node of a command, and asks it questions. Spec: src/tools/commands/messages.ts */
#pragma once

#include "command.h"

void put_plain(struct bytes *json, const char *text);
void put_quoted(struct bytes *json, const char *text);

/* Adds `"NAME":"TEXT",`. */
void put_member(struct bytes *json, const char *name, const char *text);

/* Adds `"NAME":[…],` for a list that ends with NULL. */
void put_texts(struct bytes *json, const char *name, char *const *texts);

/* Adds a member whose items were collected apart. `brackets` is `[]` or `{}`. */
void put_items(struct bytes *json, const char *name, const struct bytes *items, const char *brackets);

/* Begins the object of a query with what every query says about the command. */
struct bytes begin_query(void);

/* Ends the object, and returns the node's answer as JSON. NULL if there is none. */
const char *ask(const char *query, struct bytes *json);

/* These do not wait for the node. `summary` is what a record says about a hit, or about a command that is no longer observed. */
bool report_from_record(const char *summary);
void report_run(const char *reason, const char *cause, double cpu_ms);

/* Says that the command is about to run, and may write files that nobody sees. */
void report_start(void);
