/* Decides how to run each program that a build tool starts. */
#pragma once

#include "../platform.h"
#include "../program-file.h"

/* Marks a function that replaces the C library's. */
#define REPLACES __attribute__((visibility("default")))

struct route {
  /* The compiler wrapper to run instead, or NULL. */
  const char *wrapper;
  /* Whether it is a build tool or a script interpreted by one, and so needs this library too. */
  bool is_tool;
};

/*
 * Whether the programs that this process starts can load this library. They cannot after a change of root or user, and
 * then they get nothing of ours: the wrappers stand for the compilers outside.
 */
bool can_intercept(void);

/* The size of the buffer that `find_program` needs. */
size_t search_bytes(const char *file, const char *folders);

/* `file` if it has a slash, or else its first match in the PATH `folders`, stored in `buffer`. NULL if there is none. */
const char *find_program(char *buffer, const char *file, const char *folders);

/* Classifies the program at `path`, which may be NULL. */
struct route route_of(const char *path);

/* How any other program or script starts programs. */
enum starting starting_of_other(const char *path);

/*
 * Whether this is named like a compiler driver, such as `gfortran-12`. With wrappers in PATH, its errors would show our
 * path to `ld`.
 */
bool is_driver(const char *file);

/*
 * For `sccache COMPILER …`, the compiler's wrapper; otherwise NULL. sccache's server runs compilers without this
 * library.
 */
const char *wrapper_for_sccache(const char *file, char *const *argv);

/* Whether this is Bazel, which rebuilds everything if PATH changes. Mirrored in src/cli/wrappers/build-tools.ts. */
bool is_bazel(const char *file);

/* Whether `file` is named like hgbuild, or like the launcher that its script runs. */
bool is_hgbuild(const char *file);

/*
 * Whether `path` is a compiler that has no wrapper, such as an SDK's, and that does the same if the launcher starts it by its
 * absolute path.
 */
bool is_unlisted_compiler(const char *path, char *const *argv, char *const *env);

/* With `--cache-commands`, make and ninja start their commands through a program of ours. Call this when the library is loaded. */
void find_command_runner(void);

/* Its path, if this process is to use it. Otherwise NULL. */
const char *command_runner(void);

/* Whether the program at `path`, which may be NULL, is to be started through it. */
bool is_cacheable_command(const char *path, char *const *argv);
