/* Runs programs for the node. Its other ends are src/agent/spawners.ts and src/look-ahead/speculation/build-spawner.ts. */
#pragma once

#include "constants.h"

/* Serves `run` and `kill` commands on descriptor 3 until that is closed. */
_Noreturn void serve_as_spawner(void);

/* Connects to the agent, and serves the same commands for the build that HG_BUILD names. */
_Noreturn void serve_as_build_spawner(void);

/* Starts such a process with these changes to the environment. `stop_build_spawner` ends it and waits for it. */
void start_build_spawner(char **changes);
void stop_build_spawner(void);
