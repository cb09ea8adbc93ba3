/* Runs programs for the node itself. Its other end is src/scheduler/agent/spawners.ts. */
#ifndef HG_SPAWNER_H
#define HG_SPAWNER_H

#define SPAWNER_OPTION "--spawn-for-node"

/* Serves `run` and `kill` commands on descriptor 3 until that is closed. */
_Noreturn void serve_as_spawner(void);

#endif
