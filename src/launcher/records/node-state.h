/* Reads what a node publishes for launchers. Spec: src/repeats/published-state.ts. */
#pragma once

#include "../wire.h"

/* Opens the state of the node whose socket is in `folder`. False unless that node runs as our user and keeps call records. */
bool open_node_state(const char *folder);

/* Has `open_node_state` accept what a node has left when it stopped. That holds only for the builds that it has saved. */
void accept_stopped_node(bool yes);
/* Empty unless the node has stopped. Spec: src/cli/build/saved-builds.ts */
struct fields read_saved_builds(void);
void remove_stopped_state(void);

/* Opens the file of reports, unless too many of them are unread. Spec: src/repeats/reports.ts */
int open_reports(void);
bool append_report(int reports, const char *line);

/* Whether the node wants to plan each call before a launcher repeats it. */
bool node_checks_records(void);

/* False in a container, where we may see a privacy marker that the node does not. */
bool node_sees_our_files(void);

char *in_state_directory(const char *name);

/* Opens the record or the pack with this name. */
int open_record(const char *name);

/* Whether the node's state has these pairs of a slot and its value. */
bool slots_hold(struct fields states);

/* Whether the node has drawn a conclusion from the present circumstances. The SHA-256 covers both. */
bool is_marked(const unsigned char *digest);

/* Whether a driver has given the answer with this digest recently, in our build, and with the paths that our variables name. */
bool is_answer_confirmed(const char *digest);
