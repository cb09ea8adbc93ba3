#include "find-compiler.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "compiler-name.h"
#include "constants.h"
#include "text.h"
#include "user-path.h"
#include "wrapper-record.h"

/* Whether the file is a user's link to this executable or to bin/hgbuild. Such a link has no wrapper record. */
static bool is_own(const char *path, const struct stat *file) {
  static struct stat own;
  if (own.st_ino == 0) stat(own_path(), &own);
  if (own.st_ino == file->st_ino && own.st_dev == file->st_dev) return true;
  char real[PATH_MAX];
  return realpath(path, real) != NULL && strcmp(base_name(real), "hgbuild") == 0;
}

static bool same_file(const char *path, const struct stat *file) {
  struct stat other;
  return stat(path, &other) == 0 && other.st_ino == file->st_ino && other.st_dev == file->st_dev;
}

/*
 * Whether the file is listed in the recursion guard. Such a compiler is itself a wrapper (ccache, a script) and called
 * us back.
 */
static bool in_recursion_guard(const struct stat *file) {
  const char *guarded = getenv(GUARD_VARIABLE);
  while (guarded != NULL && *guarded != '\0') {
    size_t length = strcspn(guarded, ":");
    if (guarded[0] == '/' && same_file(text("%.*s", (int)length, guarded), file)) return true;
    guarded += length + (guarded[length] == ':');
  }
  return false;
}

static bool is_program(const char *path, struct stat *file) {
  return stat(path, file) == 0 && S_ISREG(file->st_mode) && access(path, X_OK) == 0;
}

/*
 * The program itself, or its real compiler if it is a wrapper; NULL for a bare link to the launcher. Updates `file` to
 * match.
 */
static char *compiler_at(char *program, const char *name, struct stat *file) {
  char *real = wrapped_compiler(program, name);
  if (real == NULL) return is_own(program, file) ? NULL : program;
  return is_program(real, file) ? real : NULL;
}

/*
 * The first match in `path` that is neither the launcher nor in the recursion guard; failing that, the first one in the
 * guard.
 */
static char *search(const char *path, const char *name, bool skips_wrappers) {
  char *guarded = NULL, *next = NULL;
  for (;;) {
    size_t length = strcspn(path, ":");
    char *candidate = length == 0 ? text("./%s", name) : text("%.*s/%s", (int)length, path, name);
    struct stat file;
    if (is_program(candidate, &file)) {
      char *beside = skips_wrappers ? linked_compiler(candidate) : NULL;
      if (beside != NULL) {
        next = beside; /* A wrapper directory, which precedes its real compilers' directory in PATH. */
      } else {
        char *compiler = candidate;
        if (skips_wrappers && (next == NULL || strcmp(next, candidate) != 0)) compiler = compiler_at(candidate, name, &file);
        if (compiler != NULL && (!skips_wrappers || !in_recursion_guard(&file))) return absolute(compiler);
        if (guarded == NULL) guarded = compiler;
      }
    }
    if (path[length] == '\0') return guarded == NULL ? NULL : absolute(guarded);
    path += length + 1;
  }
}

static char *search_path(const char *name, bool skips_wrappers) {
  const char *path = getenv("PATH");
  return search(path == NULL ? DEFAULT_PATH : path, name, skips_wrappers);
}

char *find_in_path(const char *name) { return search_path(name, false); }

int why_not_runnable(const char *program) {
  char *path = strchr(program, '/') == NULL ? find_in_path(program) : text("%s", program);
  int error = path == NULL ? ENOENT : access(path, X_OK) < 0 ? errno : 0;
  free(path);
  return error;
}

/*
 * Finds the compiler from the path we were executed by, which argv[0] may not show: `command -p gcc` ignores PATH. NULL
 * outside a wrapper directory, and when another wrapper is looking for the next compiler.
 */
static char *find_started(void) {
  struct stat file;
  char *real = getenv(GUARD_VARIABLE) != NULL ? NULL : linked_compiler(started_path());
  return real != NULL && looks_like_compiler(real) && is_program(real, &file) ? real : NULL;
}

char *find_compiler(const char *called_as) {
  const char *name = base_name(called_as);
  bool is_removed = is_in_removed_mirror(getenv("PATH"), name == called_as ? started_path() : called_as);
  char *next = is_removed ? search_path(name, true) : NULL;
  if (next != NULL) return next;
  char *wrapped = name == called_as ? find_started() : NULL;
  if (wrapped != NULL) return wrapped;
  if (name != called_as) {
    struct stat file;
    wrapped = wrapped_compiler(called_as, name);
    if (wrapped == NULL && stat(called_as, &file) == 0 && !is_own(called_as, &file)) return absolute(text("%s", called_as));
    /* A wrapper in the recursion guard found us while searching PATH for the next compiler; do not return to it. */
    if (wrapped != NULL && !(stat(wrapped, &file) == 0 && in_recursion_guard(&file))) return wrapped;
  }
  char *found = search_path(name, true);
  return found == NULL ? wrapped : found;
}

bool is_same_program(const char *called_as, const char *program) {
  struct stat file;
  char *wrapped = wrapped_compiler(called_as, base_name(called_as));
  return stat(program, &file) == 0 && same_file(wrapped == NULL ? called_as : wrapped, &file);
}

char *find_fallback_compiler(const char *called_as) {
  const char *name = base_name(called_as);
  char *wrapped = wrapped_compiler(own_path(), name);
  return wrapped == NULL ? search(DEFAULT_PATH, name, true) : wrapped;
}

char *package_folder(void) {
  char path[PATH_MAX];
  if (realpath(own_path(), path) == NULL) return NULL;
  for (int levels = 0; levels < 2; levels++) {
    char *slash = strrchr(path, '/');
    if (slash == NULL) return NULL;
    *slash = '\0';
  }
  return text("%s", path);
}
