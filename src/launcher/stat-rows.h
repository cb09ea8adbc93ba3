/* Calls `lstat` for the node, whose one thread would otherwise do that for the headers of every call. */
#ifndef HG_STAT_ROWS_H
#define HG_STAT_ROWS_H

#include "wire.h"

/* Appends a row for each of the NUL-terminated absolute paths. False if they are malformed. Spec: src/inputs/batch-checks.ts. */
bool put_stat_rows(struct bytes *rows, struct fields paths);

#endif
