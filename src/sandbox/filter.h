/*
 * A seccomp filter for system calls that no compiler needs and that past kernel exploits have used. It is defence in
 * depth on top of the namespaces. The supervisor installs it once and runs inherit it at no cost.
 */
#ifndef HYBRIDGRID_FILTER_H
#define HYBRIDGRID_FILTER_H

#include "platform.h"

/* Installs the filter and sets no_new_privs, so that setuid programs grant nothing. */
int filter_system_calls(void);

/* Adds the calls that the observer needs. Every compiler starts only after this. */
int forbid_tracing(void);

#endif
