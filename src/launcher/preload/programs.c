#include "programs.h"

#include <limits.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../compiler-name.h"
#include "../constants.h"
#include "../program-file.h"
#include "../scratch.h"
#include "../switches.h"
#include "../text.h"
#include "table.h"

static bool is_sccache(const char *file) { return strcmp(base_name(file), "sccache") == 0; }

/* Whether a name, less a version as in `python3.12`, is that of a build tool. */
static bool is_tool_name(const char *name) {
  size_t length = strlen(name);
  while (length > 0 && strchr("0123456789.", name[length - 1]) != NULL) length--;
  for (const char *at = table_lookup("=tools"); at != NULL; at = strchr(at + 1, '|')) {
    if (strncmp(at + 1, name, length) == 0 && at[1 + length] == '|') return true;
    size_t stem = strcspn(at + 1, "*|");
    if (at[1 + stem] == '*' && strncmp(at + 1, name, stem) == 0) return true;
  }
  return false;
}

/*
 * Whether this is a build tool, also one outside PATH, as in an SDK or a Python virtual environment. A regular file with
 * a relative path does not count: `./python` is what its project builds and tests.
 */
static bool is_tool(const char *path) {
  struct stat file;
  if (!is_tool_name(base_name(path))) return false;
  /* A build may replace a tool with a program that rejects this library, such as one linked with AddressSanitizer. */
  if (is_recorded_file(path, table_lookup(path))) return true;
  bool is_installed = path[0] == '/' || (lstat(path, &file) == 0 && S_ISLNK(file.st_mode));
  return is_installed && can_preload(path, table_lookup("=loader"));
}

/* Whether a script's first line names a build tool. */
static bool is_tool_script(const char *path) {
  char line[SHEBANG_MAX_BYTES];
  const char *interpreter = interpreter_of(line, path);
  return interpreter != NULL && is_tool(interpreter);
}

bool can_intercept(void) { return is_loadable(own_path(), table_lookup("=loader")); }

struct route route_of(const char *path) {
  if (path == NULL) return (struct route){NULL, false};
  const char *record = path[0] == '/' ? table_lookup(path) : NULL;
  if (record != NULL && *record == '/') return (struct route){record, false};
  return (struct route){NULL, is_tool(path) || is_tool_script(path)};
}

/* Mirrored in src/cli/wrappers/build-tools.ts. */
static bool is_of_system(const char *path) {
  static const char *const FOLDERS[] = {"/bin/", "/sbin/", "/usr/bin/", "/usr/sbin/", "/usr/lib", "/usr/local/bin/", NULL};
  for (const char *const *folder = FOLDERS; *folder != NULL; folder++)
    if (strncmp(path, *folder, strlen(*folder)) == 0) return true;
  return false;
}

enum starting starting_of_other(const char *path) {
  /* The first two may be our launcher. sccache leaves its compiles to a server, and sends it only PATH. */
  if (path == NULL || is_hgbuild(path) || looks_like_compiler(path) || is_sccache(path)) return STARTS_UNSEEN;
  char line[SHEBANG_MAX_BYTES];
  const char *interpreter = interpreter_of(line, path);
  const char *program = interpreter == NULL ? path : interpreter;
  enum starting starting = starting_of(program, table_lookup("=loader"));
  /* A project's own tests may replace functions that this library calls, or inspect their own process. */
  return starting == STARTS_THROUGH_LIBC && !is_of_system(program) ? STARTS_UNSEEN : starting;
}

size_t search_bytes(const char *file, const char *folders) {
  if (file == NULL || folders == NULL) return 1;
  size_t longest = 1;
  for (size_t length; *folders != '\0'; folders += length + (folders[length] != '\0')) {
    length = strcspn(folders, ":");
    if (length > longest) longest = length;
  }
  return longest + 1 + strlen(file) + 1;
}

const char *find_program(char *buffer, const char *file, const char *folders) {
  if (file == NULL || strchr(file, '/') != NULL) return file;
  while (folders != NULL) {
    size_t length = strcspn(folders, ":");
    char *end = length == 0 ? stpcpy(buffer, ".") : mempcpy(buffer, folders, length);
    strcpy(stpcpy(end, "/"), file);
    if (access(buffer, X_OK) == 0) return buffer;
    folders = folders[length] == '\0' ? NULL : folders + length + 1;
  }
  return NULL;
}

bool is_hgbuild(const char *file) {
  static const char LAUNCHER[] = "/dist/launcher";
  if (file == NULL) return false;
  if (strcmp(base_name(file), "hgbuild") == 0) return true;
  size_t length = strlen(file);
  return length >= strlen(LAUNCHER) && strcmp(file + length - strlen(LAUNCHER), LAUNCHER) == 0;
}

bool is_bazel(const char *file) {
  if (file == NULL || strncmp(base_name(file), "bazel", strlen("bazel")) != 0) return false;
  const char *rest = base_name(file) + strlen("bazel");
  return strcmp(rest, "isk") == 0 || strcmp(rest, "-real") == 0 || rest[strspn(rest, "-0123456789.")] == '\0';
}

bool is_driver(const char *file) {
  static const char *const DRIVERS[] = {"gcc", "g++", "clang", "clang++", "gfortran", "flang", "gdc", "gccgo", NULL};
  if (file == NULL) return false;
  for (const char *part = base_name(file); *part != '\0'; part += strspn(part, "-")) {
    size_t length = strcspn(part, "-");
    if (is_listed_word(DRIVERS, part, length)) return true;
    part += length;
  }
  return false;
}

const char *wrapper_for_sccache(const char *file, char *const *argv) {
  if (file == NULL || argv == NULL || argv[0] == NULL || argv[1] == NULL) return NULL;
  if (!is_sccache(file)) return NULL;
  const char *record = table_lookup(argv[1]);
  return argv[1][0] == '/' && record != NULL && *record == '/' && access(record, X_OK) == 0 ? record : NULL;
}

/* A driver finds its files through argv[0]. */
static bool finds_itself(const char *path, const char *called_as, char *const *env) {
  const char *folders = value_in(env, "PATH");
  SCRATCH(char, buffer, search_bytes(called_as, folders));
  const char *found = find_program(buffer, called_as, folders);
  return found != NULL && strcmp(found, path) == 0;
}

/* Whether the driver makes a relative path absolute as the launcher does. clang prefers PWD, which may contain links. */
static bool has_same_cwd(enum driver driver, char *const *env) {
  SCRATCH(char, cwd, PATH_MAX);
  struct stat named, real;
  const char *pwd = value_in(env, "PWD");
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

static const char *runner;

void find_command_runner(void) {
  const char *program = (const char *)getauxval(AT_EXECFN);
  if (is_on(CACHE_COMMANDS_VARIABLE) && program != NULL && runs_commands(program)) runner = table_lookup("=commands");
}

const char *command_runner(void) { return runner; }

/* The script in a shell's arguments, as in `sh -e -c SCRIPT` and `sh -ec SCRIPT`. NULL if there is none. */
static const char *script_in(char *const *argv) {
  for (; argv[0] != NULL && argv[1] != NULL && argv[1][0] == '-'; argv++)
    if (argv[1][1] != '-' && argv[1][strlen(argv[1]) - 1] == 'c') return argv[2];
  return NULL;
}

/* ninja runs every rule through a shell, and make does so for one with quotes. The launcher serves such a compile by itself. */
static bool only_compiles(const char *script) {
  size_t length = script == NULL ? 0 : strcspn(script, " \t");
  if (length == 0 || length >= PATH_MAX || strpbrk(script, ";&|`(\n") != NULL) return false;
  SCRATCH(char, program, length + 1);
  *(char *)mempcpy(program, script, length) = '\0';
  return is_other_compiler(program) || (is_served(program) && strstr(script, " -c ") != NULL);
}

/* make has to see for itself that a program cannot start, because it then reports that or tries a shell. */
bool is_cacheable_command(const char *path, char *const *argv) {
  if (runner == NULL || path == NULL || argv == NULL) return false;
  return !runs_commands(path) && !is_hgbuild(path) && !only_compiles(script_in(argv)) && can_start(path);
}
