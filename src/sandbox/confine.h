/*
 * The confinement that is set up once, when the supervisor starts: namespaces, a private root and a system call filter.
 * See sandbox.h for what each run adds.
 */
#pragma once

#include "messages.h"

/* Whether compiles run as `nobody`. In a container that user may be unmapped, or root may not be allowed to switch. */
extern int runs_as_nobody;

int become_nobody(void);

/*
 * Tests this in a throwaway process. With `with_root`, that process's root directory must also be reachable through
 * /proc.
 */
int can_become_nobody(int with_root);

struct failure fail(uint32_t step);

/* Installs the filter and sets no_new_privs, so that setuid programs grant nothing. */
int filter_system_calls(void);

/* Adds the calls that the observer needs. Every compiler starts only after this. */
int forbid_tracing(void);

/* Confines this process and all its future children. */
struct failure confine(void);
