/*
 * An LD_PRELOAD library for the programs of a build that can start others. When one runs a compiler, this runs its wrapper
 * instead, or the launcher if it has none. Anything unusual is run unchanged.
 */
#include "../platform.h"

#include <dlfcn.h>
#include <errno.h>
#include <spawn.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../compiler-name.h"
#include "../scratch.h"
#include "../text.h"
#include "build-variables.h"
#include "hidden.h"
#include "programs.h"
#include "table.h"
#include "wrapper-path.h"

typedef int exec_function(const char *, char *const *, char *const *);
typedef int spawn_function(pid_t *, const char *, const posix_spawn_file_actions_t *, const posix_spawnattr_t *, char *const *,
                           char *const *);

/* The real functions, resolved at load time because `dlsym` is not safe in a `vfork` child. */
static exec_function *next_execve, *next_execvpe;
static spawn_function *next_spawn, *next_spawnp;

__attribute__((constructor)) static void begin(void) {
  next_execve = (exec_function *)dlsym(RTLD_NEXT, "execve");
  next_execvpe = (exec_function *)dlsym(RTLD_NEXT, "execvpe");
  next_spawn = (spawn_function *)dlsym(RTLD_NEXT, "posix_spawn");
  next_spawnp = (spawn_function *)dlsym(RTLD_NEXT, "posix_spawnp");
  hide_library();
  save_build_variables();
  find_command_runner();
}

/* The arguments of one exec or spawn call. */
struct start {
  char *const *argv;
  bool is_searched;
  /* Set for `posix_spawn` only; otherwise NULL. */
  pid_t *pid;
  const posix_spawn_file_actions_t *actions;
  const posix_spawnattr_t *attributes;
  bool spawns;
  /* The path of the program, if it is to be started through the program that caches commands. */
  const char *command;
};

/* The longest PATH and the most arguments that are copied. */
enum { PATH_VARIABLE_MAX_BYTES = 32 * 1024, ARGS_MAX = 8192 };

static int start_as(const struct start *start, const char *file, char *const *env);

static int start_command(struct start start, char *const *env) {
  size_t count = list_length(start.argv);
  if (count == 0 || count > ARGS_MAX) return -1;
  const char *before[] = {command_runner(), own_path(), start.command};
  SCRATCH(char *, argv, sizeof before / sizeof *before + count + 1);
  memcpy(mempcpy(argv, before, sizeof before), start.argv, (count + 1) * sizeof *argv);
  start.argv = argv;
  start.command = NULL;
  return start_as(&start, argv[0], env);
}

static int start_as(const struct start *start, const char *file, char *const *env) {
  if (start->command != NULL && start_command(*start, env) == 0) return 0;
  if (!start->spawns) return (start->is_searched ? next_execvpe : next_execve)(file, start->argv, env);
  spawn_function *spawn = start->is_searched ? next_spawnp : next_spawn;
  return spawn(start->pid, file, start->actions, start->attributes, start->argv, env);
}

/* Starts a program that this library cannot follow. It finds the wrappers in PATH. */
static int start_other(const struct start *start, const char *file, char *const *env) {
  size_t count = 0, at = SIZE_MAX;
  for (; env != NULL && env[count] != NULL; count++) {
    if (at == SIZE_MAX && strncmp(env[count], "PATH=", strlen("PATH=")) == 0) at = count;
  }
  size_t size = at == SIZE_MAX ? 0 : add_wrappers(env[at], NULL);
  if (size == 0 || size > PATH_VARIABLE_MAX_BYTES || count > VARIABLES_MAX) return start_as(start, file, env);
  SCRATCH(char, path, size);
  SCRATCH(char *, changed, count + 1);
  add_wrappers(env[at], path);
  memcpy(changed, env, (count + 1) * sizeof *env);
  changed[at] = path;
  return start_as(start, file, changed);
}

/* Starts a tool or wrapper with the build's variables, even if the caller has cleared the environment. */
static int start_in_build(const struct start *start, const char *file, char *const *env, enum recipient recipient) {
  size_t count = add_build_variables(env, recipient, NULL);
  if (count == 0) return start_as(start, file, env);
  SCRATCH(char *, copy, count);
  add_build_variables(env, recipient, copy);
  return start_as(start, file, copy);
}

static int start_tool(const struct start *start, const char *file, char *const *env) {
  struct preload_size size = measure_preload_env(env);
  if (size.count == 0) return start_as(start, file, env);
  SCRATCH(char, preload, size.bytes);
  SCRATCH(char *, copy, size.count);
  copy_preload_env(env, preload, copy);
  return start_in_build(start, file, copy, FOR_TOOL);
}

/* Starts the launcher, which takes its argv[0] for the compiler. */
static int start_launcher(struct start start, const char *compiler, char *const *env) {
  const char *launcher = table_lookup("=launcher");
  size_t count = list_length(start.argv);
  if (launcher == NULL || count > ARGS_MAX) return -1;
  SCRATCH(char *, argv, count + 1);
  memcpy(argv, start.argv, (count + 1) * sizeof *argv);
  argv[0] = (char *)compiler;
  start.argv = argv;
  start.command = NULL;
  return start_in_build(&start, launcher, env, FOR_WRAPPER);
}

static int start_routed(const struct start *given, const char *file, char *const *env) {
  int error = errno;
  struct start routed = *given, *start = &routed;
  const char *folders = start->is_searched ? getenv("PATH") : NULL;
  SCRATCH(char, buffer, search_bytes(file, folders));
  const char *path = start->is_searched ? find_program(buffer, file, folders) : file;
  struct route route = route_of(path);
  if (route.wrapper == NULL && is_cacheable_command(path, start->argv)) start->command = path;
  errno = error;
  /* As a compiler's launcher, hgbuild passes on exactly the environment that it was started with. */
  bool is_launcher = is_hgbuild(file) && start->argv != NULL && start->argv[0] != NULL && start->argv[1] != NULL &&
                     is_other_compiler(start->argv[1]);
  if (route.is_tool && !is_launcher) return start_tool(start, file, env);
  /* Without the build's variables, a nested hgbuild would forget --no-remote. */
  if (is_hgbuild(file) && add_build_variables(env, FOR_WRAPPER, NULL) > 0) return start_in_build(start, file, env, FOR_WRAPPER);
  if (route.wrapper != NULL && start_in_build(start, route.wrapper, env, FOR_WRAPPER) == 0) return 0;
  if (route.wrapper == NULL && is_unlisted_compiler(path, start->argv, env) && start_launcher(*start, path, env) == 0) return 0;
  enum starting starting = route.wrapper != NULL || is_driver(file) ? STARTS_NOTHING : starting_of_other(path);
  errno = error;
  return (starting == STARTS_NOTHING ? start_as : starting == STARTS_UNSEEN ? start_other : start_tool)(start, file, env);
}

static int start_sccache(struct start start, const char *file, const char *compiler, char *const *env) {
  size_t count = list_length(start.argv);
  SCRATCH(char *, argv, count + 1);
  memcpy(argv, start.argv, (count + 1) * sizeof *argv);
  argv[1] = (char *)compiler;
  start.argv = argv;
  return start_routed(&start, file, env);
}

static int start(const struct start *start, const char *file, char *const *env) {
  if (is_bazel(file)) return start_as(start, file, env);
  int error = errno;
  if (!can_intercept()) {
    errno = error;
    return is_hgbuild(file) ? start_in_build(start, file, env, FOR_WRAPPER) : start_as(start, file, env);
  }
  const char *compiler = wrapper_for_sccache(file, start->argv);
  if (compiler != NULL && start_sccache(*start, file, compiler, env) == 0) return 0;
  errno = error;
  return start_routed(start, file, env);
}

REPLACES int execve(const char *file, char *const argv[], char *const env[]) {
  return start(&(struct start){.argv = argv}, file, env);
}

/* Another preloaded library may implement `execve` with this, or `execvpe` with `execvp`, as that of `mold -run` does. */
REPLACES int execv(const char *file, char *const argv[]) { return start(&(struct start){.argv = argv}, file, environ); }

REPLACES int execvpe(const char *file, char *const argv[], char *const env[]) {
  return start(&(struct start){.argv = argv, .is_searched = true}, file, env);
}

REPLACES int execvp(const char *file, char *const argv[]) {
  return start(&(struct start){.argv = argv, .is_searched = true}, file, environ);
}

REPLACES int posix_spawn(pid_t *pid, const char *file, const posix_spawn_file_actions_t *actions,
                         const posix_spawnattr_t *attributes, char *const argv[], char *const env[]) {
  struct start call = {argv, false, pid, actions, attributes, true, NULL};
  return start(&call, file, env);
}

REPLACES int posix_spawnp(pid_t *pid, const char *file, const posix_spawn_file_actions_t *actions,
                          const posix_spawnattr_t *attributes, char *const argv[], char *const env[]) {
  struct start call = {argv, true, pid, actions, attributes, true, NULL};
  return start(&call, file, env);
}

/* Counts the arguments from `first` up to and including the NULL. */
static size_t count_args(const char *first, va_list args) {
  size_t count = 1;
  for (const char *arg = first; arg != NULL; arg = va_arg(args, const char *)) count++;
  return count;
}

static void copy_args(const char *first, va_list args, char **argv) {
  for (const char *arg = first; arg != NULL; arg = va_arg(args, const char *)) *argv++ = (char *)arg;
  *argv = NULL;
}

/* Collects the variadic arguments into `argv` on the calling function's stack. */
#define GATHER(argv, first)              \
  va_list args;                         \
  va_start(args, first);                \
  char *argv[count_args(first, args)]; \
  va_end(args);                         \
  va_start(args, first);                \
  copy_args(first, args, argv);        \
  va_end(args)

REPLACES int execl(const char *file, const char *first, ...) {
  GATHER(argv, first);
  return execv(file, argv);
}

REPLACES int execlp(const char *file, const char *first, ...) {
  GATHER(argv, first);
  return execvp(file, argv);
}

REPLACES int execle(const char *file, const char *first, ...) {
  GATHER(argv, first);
  va_start(args, first);
  for (const char *arg = first; arg != NULL; arg = va_arg(args, const char *)) continue;
  char *const *env = va_arg(args, char *const *);
  va_end(args);
  return execve(file, argv, env);
}
