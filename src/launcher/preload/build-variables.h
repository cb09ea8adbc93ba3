/*
 * Carries the build's variables, such as HG_HOME, past tools that clear the environment, as SCons and `env -i` do. Only
 * compiler wrappers and hgbuild get them back. Build tools receive them under other names, which they drop before `main`.
 */
#pragma once

#include "../platform.h"

#include <stddef.h>

enum recipient { FOR_TOOL, FOR_WRAPPER };

/* Saves the build's variables, and removes the hidden ones from the environment. */
void save_build_variables(void);

/*
 * Copies `env` and the saved variables that it lacks to `copy`, unless that is NULL. Returns the number of entries,
 * including the final NULL; 0 if `env` needs no change.
 */
size_t add_build_variables(char *const *env, enum recipient recipient, char **copy);
