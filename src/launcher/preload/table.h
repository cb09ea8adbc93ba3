/*
 * The table that `hgbuild` patches into each build's copy of this library, so that no file is read when a tool starts.
 * See src/cli/wrappers/preload.ts.
 */
#pragma once

/* The path of this copy; empty if the library is unpatched. */
const char *own_path(void);

/*
 * Maps a compiler to its wrapper, a build tool to `INODE SIZE MTIME`, and `:DIRECTORY` to its wrapper directory.
 * `=launcher` gives the launcher's path, `=commands` that of the program that caches commands,
 * `=loader` the shell's dynamic loader as `INODE SIZE MTIME PATH`, and `=tools`
 * the names of build tools as `|sh|make|`. Otherwise NULL.
 */
const char *table_lookup(const char *program);
