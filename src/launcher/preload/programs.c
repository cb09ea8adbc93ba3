#include "programs.h"

#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../text.h"
#include "program-file.h"
#include "table.h"

const char *base_name(const char *path) {
  const char *slash = strrchr(path, '/');
  return slash == NULL ? path : slash + 1;
}

/*
 * Whether `path` is still the build tool recorded as `INODE SIZE MTIME`. A build may replace it with a program that
 * rejects this library, such as one linked with AddressSanitizer.
 */
static bool is_recorded_tool(const char *path, const char *record) {
  struct stat file;
  if (record == NULL || *record == '/' || stat(path, &file) < 0) return false;
  char *rest;
  return strtoull(record, &rest, 10) == file.st_ino && strtoll(rest, &rest, 10) == file.st_size &&
         strtoll(rest, NULL, 10) == file.st_mtime;
}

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
  if (is_recorded_tool(path, table_lookup(path))) return true;
  bool is_installed = path[0] == '/' || (lstat(path, &file) == 0 && S_ISLNK(file.st_mode));
  return is_installed && can_preload(path, table_lookup("=loader"));
}

/* Whether a script's first line names a build tool. */
static bool is_tool_script(const char *path) {
  char line[PATH_MAX];
  int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (fd < 0) return false;
  ssize_t length = read(fd, line, sizeof line - 1);
  close(fd);
  if (length < 2 || line[0] != '#' || line[1] != '!') return false;
  line[length] = '\0';
  char *interpreter = line + 2 + strspn(line + 2, " \t");
  interpreter[strcspn(interpreter, " \t\r\n")] = '\0';
  return is_tool(interpreter);
}

struct route route_of(const char *path) {
  if (path == NULL) return (struct route){NULL, false};
  const char *record = path[0] == '/' ? table_lookup(path) : NULL;
  if (record != NULL && *record == '/') return (struct route){record, false};
  return (struct route){NULL, is_tool(path) || is_tool_script(path)};
}

/* Joins a directory and a name. Returns false if the result exceeds PATH_MAX. */
static bool join(char path[PATH_MAX], const char *folder, size_t length, const char *name) {
  size_t rest = strlen(name) + 1;
  if (length == 0) folder = ".", length = 1;
  if (length + 1 + rest > PATH_MAX) return false;
  memcpy(path, folder, length);
  path[length] = '/';
  memcpy(path + length + 1, name, rest);
  return true;
}

const char *find_program(char buffer[PATH_MAX], const char *file, const char *folders) {
  if (file == NULL || strchr(file, '/') != NULL) return file;
  while (folders != NULL) {
    size_t length = strcspn(folders, ":");
    if (join(buffer, folders, length, file) && access(buffer, X_OK) == 0) return buffer;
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
  if (strcmp(base_name(file), "sccache") != 0) return NULL;
  const char *record = table_lookup(argv[1]);
  return argv[1][0] == '/' && record != NULL && *record == '/' && access(record, X_OK) == 0 ? record : NULL;
}
