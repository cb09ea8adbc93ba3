/*
 * Hides this library from build tools. LD_PRELOAD lists it only from a tool's exec until its constructor runs, so the
 * tool sees and passes on the environment it would have without hgbuild.
 */
#pragma once

#include "../platform.h"

/* More than any real build has. Above this, a tool starts without this library. */
enum { VARIABLES_MAX = 8192 };

/* Removes this library from LD_PRELOAD. */
void hide_library(void);

/* What an environment needs to preload this library again. */
struct preload_size {
  size_t count; /* Entries, including the final NULL; 0 if the library cannot be added. */
  size_t bytes; /* For the new `LD_PRELOAD=` entry. */
};

struct preload_size measure_preload_env(char *const *env);
/* Copies `env` with the new LD_PRELOAD, which is written to `preload`. */
void copy_preload_env(char *const *env, char *preload, char **copy);
