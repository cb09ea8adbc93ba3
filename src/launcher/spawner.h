/* Runs programs for the node itself. Its other end is src/agent/spawners.ts. */
#ifndef HG_SPAWNER_H
#define HG_SPAWNER_H

#include "constants.h"

/* Serves `run` and `kill` commands on descriptor 3 until that is closed. */
_Noreturn void serve_as_spawner(void);

#endif
