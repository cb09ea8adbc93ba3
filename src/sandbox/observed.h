/* Runs a compile under the observer, inside its sandbox. */
#ifndef HYBRIDGRID_OBSERVED_H
#define HYBRIDGRID_OBSERVED_H

#include "platform.h"

/*
 * Forks, and returns in the child, which is then traced. The parent writes OBSERVER_LOG and exits as the child did. If
 * tracing is forbidden, it exits at once and leaves the log empty.
 */
int continue_observed(void);

#endif
