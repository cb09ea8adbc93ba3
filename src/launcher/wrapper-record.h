/* Finds the real compiler that a wrapper was created for. See src/cli/wrappers/compilers-folder.ts. */
#pragma once

#include "platform.h"

/* Follows the `.real-gcc` link next to a wrapper named `gcc`. Returns an absolute path, or NULL. */
char *linked_compiler(const char *path);

/*
 * Like `linked_compiler`, but also works for links to and copies of a wrapper, which some build tools make. `name` selects
 * among the recorded compilers. Returns NULL if the file is not a wrapper or has no record.
 */
char *wrapped_compiler(const char *path, const char *name);

/* The path of this executable. */
const char *own_path(void);

/* The path that this program was started by, which argv[0] need not show. Not on Windows. */
const char *started_path(void);

/* Resolves a relative path against the working directory. */
char *absolute(char *path);
