/* The PATH that a build would have without hgbuild. */
#pragma once

#include "platform.h"

/*
 * Returns a copy of `path` without wrapper directories, or NULL if it has none. Those also hold links to `as` and `ld`,
 * whose paths would otherwise appear in diagnostics. A mirror is replaced by its real directory unless that comes earlier
 * or directly after it, or was removed from PATH. Mirrored in src/base/launcher/path-mirrors.ts.
 */
char *without_wrappers(const char *path);

/*
 * Whether `wrapper` lies in a mirror whose real directory a program has removed from `path`. Shims such as Spack's do
 * that to reach the next program of their name, so the wrapper must not lead back to them.
 */
bool is_in_removed_mirror(const char *path, const char *wrapper);
