/* Recognizes compilers that have no wrapper because only the build knows where they are, such as those of an SDK. */
#ifndef HG_UNLISTED_COMPILER_H
#define HG_UNLISTED_COMPILER_H

#include "../platform.h"

/* Whether `path` is a compiler that does the same if the launcher starts it, by its absolute path. */
bool is_unlisted_compiler(const char *path, char *const *argv, char *const *env);

#endif
