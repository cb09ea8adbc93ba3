/* Tells what a program is from its ELF file, without running it. Allocates nothing, so it is safe in a `vfork` child. */
#ifndef HG_PROGRAM_FILE_H
#define HG_PROGRAM_FILE_H

#include "../platform.h"

enum driver {
  /* A script, a program that cannot start here, or one that records a profile of each run. */
  UNSUITABLE,
  OTHER_PROGRAM,
  GCC_DRIVER,
  CLANG_DRIVER
};

/* Which compiler driver a file is. */
enum driver driver_in(const char *path);

/* Whether a program uses this dynamic loader and no sanitizer. Mirrored in src/cli/wrappers/build-tools.ts. */
bool can_preload(const char *path, const char *loader);

#endif
