/* Checks that paths resolve to the same files for the launcher as for the agent, whose mounts may differ. */
#ifndef HG_PATH_STATES_H
#define HG_PATH_STATES_H

#include "platform.h"

/*
 * Whether every path has the identity that the agent recorded. Mirrors src/base/files/path-states.ts, which defines the
 * format.
 */
bool sees_all(char *const *states);

#endif
