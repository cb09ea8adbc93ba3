/*
 * An LD_PRELOAD library for third-party compiler wrappers, such as those of the Android NDK, Nix and Buildroot. The
 * wrapper runs as it is. When it starts the real compiler, this starts the launcher with the same arguments instead.
 * Overview: docs/protocols/launcher.md
 *
 * Wrappers may use another C library than the system's, so this is linked against none and needs no `dlsym`.
 */
#include "../platform.h"

#include <limits.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "../compiler-name.h"
#include "../preload/hidden.h"
#include "../preload/programs.h"
#include "../preload/table.h"
#include "../text.h"
#include "follow.h"

/* These variables as the wrapper got them. */
static const char *call_at_start, *library_at_start, *library_path_at_start;

const char *own_path(void) { return library_at_start == NULL ? "" : library_at_start; }

__attribute__((constructor)) static void begin(void) {
  call_at_start = value_in(environ, CALL_VARIABLE);
  library_at_start = value_in(environ, LIBRARY_VARIABLE);
  library_path_at_start = value_in(environ, "LD_LIBRARY_PATH");
  hide_library();
}

static bool is_unchanged(char *const *env, const char *name, const char *at_start) {
  const char *now = value_in(env, name);
  return now == NULL || at_start == NULL ? now == at_start : strcmp(now, at_start) == 0;
}

/* Joins a directory and a name. Returns false if the result exceeds PATH_MAX. */
static bool join(char path[PATH_MAX], const char *folder, size_t length, const char *name) {
  if (length + 1 + strlen(name) >= PATH_MAX) return false;
  memcpy(path, folder, length);
  path[length] = '/';
  memcpy(path + length + 1, name, strlen(name) + 1);
  return true;
}

/* The program that `name` stands for in the PATH of `env`. NULL if there is none, or if a relative entry comes first. */
static const char *resolve(char path[PATH_MAX], const char *name, char *const *env) {
  if (strchr(name, '/') != NULL) return name;
  const char *folder = value_in(env, "PATH");
  if (folder == NULL) return NULL;
  for (; *folder == '/'; folder++) {
    size_t length = strcspn(folder, ":");
    if (join(path, folder, length, name) && access(path, X_OK) == 0) return path;
    folder += length;
    if (*folder == '\0') break;
  }
  return NULL;
}

/* A wrapper that takes a compiler's name moves the compiler to one like `gcc.br_real` or `clang.real`. */
static bool is_compiler(const char *program) {
  const char *name = base_name(program), *dot = strrchr(name, '.');
  if (looks_like_compiler(name)) return true;
  char stem[NAME_MAX + 1];
  if (dot == NULL || dot - name > NAME_MAX) return false;
  memcpy(stem, name, (size_t)(dot - name));
  stem[dot - name] = '\0';
  return looks_like_compiler(stem);
}

/* Starts the launcher in place of `program` if that makes no difference to the compiler. Otherwise returns. */
static void redirect(const char *program, char *const *argv, char *const *env) {
  if (call_at_start == NULL || own_path()[0] != '/' || program == NULL || argv == NULL || argv[0] == NULL) return;
  if (program[0] != '/' || !is_compiler(program) || access(program, X_OK) < 0) return;
  /* A cleared environment has lost the build's options. With other libraries, it is not the compiler that the node knows. */
  if (!is_unchanged(env, CALL_VARIABLE, call_at_start) || !is_unchanged(env, "LD_LIBRARY_PATH", library_path_at_start)) return;
  /* A driver finds its files through argv[0], and the launcher starts it by its path. */
  char path[PATH_MAX];
  const char *named = resolve(path, argv[0], env);
  if (named == NULL || strcmp(named, program) != 0) return;
  if (!join(path, own_path(), (size_t)(base_name(own_path()) - own_path() - 1), "launcher")) return;
  size_t count = list_length(argv);
  const char *args[count + 3];
  args[0] = path;
  args[1] = FOLLOWED_OPTION;
  args[2] = program;
  memcpy(args + 3, argv + 1, count * sizeof *args);
  syscall(SYS_execve, path, args, env);
}

REPLACES int execve(const char *file, char *const argv[], char *const env[]) {
  redirect(file, argv, env);
  return (int)syscall(SYS_execve, file, argv, env);
}

REPLACES int execv(const char *file, char *const argv[]) { return execve(file, argv, environ); }

REPLACES int execvp(const char *file, char *const argv[]) {
  char path[PATH_MAX];
  const char *program = resolve(path, file, environ);
  redirect(program, argv, environ);
  /* Another preloaded library may implement `execvpe` with this function, as that of `mold -run` does. */
  static volatile pid_t caller;
  if (caller == getpid()) return (int)syscall(SYS_execve, program == NULL ? file : program, argv, environ);
  caller = getpid();
  execvpe(file, argv, environ);
  caller = 0;
  return -1;
}
