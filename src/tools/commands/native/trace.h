/*
 * Traces a command. There is no seccomp filter, which could never be removed again. So the tracer only has to exit, and the
 * command can gain privileges or start a debugger.
 */
#pragma once

#include "command.h"

/* Returns only in the process that is to become the command. */
void observe(void);
