#include "programs.h"

#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../compiler-name.h"
#include "../text.h"
#include "table.h"

const char *base_name(const char *path) {
  const char *slash = strrchr(path, '/');
  return slash == NULL ? path : slash + 1;
}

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
  static const char *const DRIVERS[] = {"gcc", "g++", "clang", "clang++", "gfortran", "flang", "gdc", "gccgo"};
  if (file == NULL) return false;
  for (const char *part = base_name(file); *part != '\0'; part += strspn(part, "-")) {
    size_t length = strcspn(part, "-");
    for (size_t i = 0; i < sizeof DRIVERS / sizeof *DRIVERS; i++) {
      if (strlen(DRIVERS[i]) == length && strncmp(part, DRIVERS[i], length) == 0) return true;
    }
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
