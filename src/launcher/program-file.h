/* Tells what a Linux program is from its file, without running it. Safe in a `vfork` child. */
#pragma once

#include "platform.h"

enum driver {
  /* A script, a program that cannot start here, or one that records a profile of each run. */
  UNSUITABLE,
  OTHER_PROGRAM,
  GCC_DRIVER,
  CLANG_DRIVER
};

/* Which compiler driver a file is. */
enum driver driver_in(const char *path);

/* Linux reads no more of a script's first line. */
enum { SHEBANG_MAX_BYTES = 256 };

/* The interpreter that a script's first line names, stored in `line`; NULL for any other file. */
const char *interpreter_of(char line[SHEBANG_MAX_BYTES], const char *path);

/* Whether `exec` will start this program or script, and give it no privileges. */
bool can_start(const char *path);

/* Whether `path` is still the file that `record`, which may be NULL, describes as `INODE SIZE MTIME`. */
bool is_recorded_file(const char *path, const char *record);

/*
 * Whether a build's preload library can be loaded here. `loader` is `INODE SIZE MTIME PATH` of the dynamic loader that it
 * was tried with. Inside another root, that path leads to another file, whose C library may be too old.
 */
bool is_loadable(const char *library, const char *loader);

/* How a program may start others. Mirrored in src/cli/wrappers/build-tools.ts. */
enum starting {
  /* It has another loader or none, or a sanitizer, or makes the system calls itself, as Go does. */
  STARTS_UNSEEN,
  STARTS_THROUGH_LIBC,
  /* Neither it nor its libraries have the means. */
  STARTS_NOTHING
};

enum starting starting_of(const char *path, const char *loader);

/* Whether the library can be loaded into a program, and sees all that it starts. */
bool can_preload(const char *path, const char *loader);
