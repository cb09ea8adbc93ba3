/*
 * Finds the real compiler behind a compiler wrapper, in one of these ways:
 *
 * - It takes the next compiler of its name in PATH. The recursion guard lists those already found, by device and inode,
 *   so that ccache gets the next one and no launcher finds itself.
 * - Called by its path, it follows the link `.real-NAME` beside it.
 * - If a build has linked or copied it, it follows the links back to a name with a `.real-NAME`, or reads the end of its
 *   own file: NUL-terminated paths, their length (u32), and a marker (wrapper-record.c).
 * - If a program has taken the compiler's directory out of PATH, it takes the next compiler of its name (user-path.h).
 * - As `nice -n 0 COMPILER …`, which `hgbuild` puts into CMake's build trees, it wraps that compiler. For other
 *   arguments it becomes the real `nice` (call.c).
 */
#pragma once

#include "constants.h"
#include "platform.h"

/* The absolute path of the program that `called_as` would run without hgbuild, or NULL. */
char *find_compiler(const char *called_as);

/* Whether the path `called_as` leads to `program`, or to a wrapper of it. */
bool is_same_program(const char *called_as, const char *program);

/*
 * The fallback when PATH has no real compiler, as under tools that restrict PATH to links of their own. Returns the
 * compiler in this wrapper's record, or one of that name in the default PATH, or NULL.
 */
char *find_fallback_compiler(const char *called_as);

/* The package directory whose dist/ contains this program, or NULL. */
char *package_folder(void);

/* The first program of this name in PATH, as an absolute path, or NULL. */
char *find_in_path(const char *name);

/* Returns 0 if the program is executable, by its path or through PATH; otherwise an errno. */
int why_not_runnable(const char *program);
