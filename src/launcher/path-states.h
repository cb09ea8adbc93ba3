/* Looks at files for the agent, whose mounts may differ from ours. Not on Windows. */
#pragma once

#include "wire.h"

/*
 * Whether every path has the identity that the agent recorded. Mirrors src/base/files/path-states.ts, which defines the
 * format.
 */
bool sees_all(char *const *states);

/*
 * Appends the `lstat` of each NUL-terminated absolute path, which spares the node's one thread that work. False if they are
 * malformed. Spec: src/inputs/batch-checks.ts.
 */
bool put_stat_rows(struct bytes *rows, struct fields paths);
