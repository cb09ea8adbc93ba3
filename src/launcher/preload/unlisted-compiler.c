#include "unlisted-compiler.h"

#include <limits.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../compiler-name.h"
#include "../program-file.h"
#include "../scratch.h"
#include "programs.h"

static const char *value_of(char *const *env, const char *prefix) {
  for (; env != NULL && *env != NULL; env++) {
    if (strncmp(*env, prefix, strlen(prefix)) == 0) return *env + strlen(prefix);
  }
  return NULL;
}

/* A driver finds its files through argv[0]. */
static bool finds_itself(const char *path, const char *called_as, char *const *env) {
  const char *folders = value_of(env, "PATH=");
  SCRATCH(char, buffer, search_bytes(called_as, folders));
  const char *found = find_program(buffer, called_as, folders);
  return found != NULL && strcmp(found, path) == 0;
}

/* Whether the driver makes a relative path absolute as the launcher does. clang prefers PWD, which may contain links. */
static bool has_same_cwd(enum driver driver, char *const *env) {
  SCRATCH(char, cwd, PATH_MAX);
  struct stat named, real;
  const char *pwd = value_of(env, "PWD=");
  if (getcwd(cwd, PATH_MAX) == NULL || stat(cwd, &real) < 0) return false;
  if (driver != CLANG_DRIVER || pwd == NULL || strcmp(pwd, cwd) == 0 || stat(pwd, &named) < 0) return true;
  return named.st_ino != real.st_ino || named.st_dev != real.st_dev;
}

bool is_unlisted_compiler(const char *path, char *const *argv, char *const *env) {
  if (path == NULL || argv == NULL || argv[0] == NULL || !looks_like_compiler(path)) return false;
  if (strchr(path, '/') == NULL || !finds_itself(path, argv[0], env)) return false;
  enum driver driver = driver_in(path);
  if (driver == UNSUITABLE) return false;
  if (is_other_compiler(path)) return path[0] == '/';
  /* It may be an SDK's wrapper, such as Buildroot's, which the node runs once and follows (follow/follow.c). */
  if (driver == OTHER_PROGRAM) return argv[0][0] == '/' && has_target_triple(path);
  if (path[0] == '/') return true;
  return may_stay_relative(argv) ? strcmp(path, argv[0]) == 0 : has_same_cwd(driver, env);
}
