/* Finds a build among those that the last node has left to the launchers. Spec: src/cli/build/saved-builds.ts */
#pragma once

#include "call.h"

struct saved_build {
  /* The command, and the changes to its environment. */
  char **argv, **changes;
  /* The same for the node, and its log. */
  char **node_argv, **node_changes;
  const char *node_log;
  /* Whether its calls may use their records, and run if they are quick, before a node has started. */
  bool may_go_ahead;
};

/* False unless this call of `hgbuild` was saved, and nothing that it depends on has changed. */
bool find_saved_build(const struct call *call, struct saved_build *saved);
