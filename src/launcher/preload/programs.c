#include "programs.h"

#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "table.h"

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
  return is_recorded_tool(interpreter, table_lookup(interpreter));
}

static struct route route_of_path(const char *path) {
  const char *record = path[0] == '/' ? table_lookup(path) : NULL;
  if (record != NULL && *record == '/') return (struct route){record, false};
  return (struct route){NULL, is_recorded_tool(path, record) || is_tool_script(path)};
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

struct route route_of(const char *file, bool is_searched) {
  struct route nothing = {NULL, false};
  if (file == NULL || *file == '\0') return nothing;
  if (!is_searched || strchr(file, '/') != NULL) return route_of_path(file);
  const char *folder = getenv("PATH");
  while (folder != NULL) {
    char path[PATH_MAX];
    size_t length = strcspn(folder, ":");
    if (join(path, folder, length, file) && access(path, X_OK) == 0) return route_of_path(path);
    folder = folder[length] == '\0' ? NULL : folder + length + 1;
  }
  return nothing;
}

bool is_hgbuild(const char *file) {
  static const char LAUNCHER[] = "/dist/launcher";
  if (file == NULL) return false;
  const char *slash = strrchr(file, '/');
  if (strcmp(slash == NULL ? file : slash + 1, "hgbuild") == 0) return true;
  size_t length = strlen(file);
  return length >= strlen(LAUNCHER) && strcmp(file + length - strlen(LAUNCHER), LAUNCHER) == 0;
}

bool is_driver(const char *file) {
  static const char *const DRIVERS[] = {"gcc", "g++", "clang", "clang++", "gfortran", "flang", "gdc", "gccgo"};
  if (file == NULL) return false;
  const char *slash = strrchr(file, '/');
  for (const char *part = slash == NULL ? file : slash + 1; *part != '\0'; part += strspn(part, "-")) {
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
  const char *slash = strrchr(file, '/');
  if (strcmp(slash == NULL ? file : slash + 1, "sccache") != 0) return NULL;
  const char *record = table_lookup(argv[1]);
  return argv[1][0] == '/' && record != NULL && *record == '/' && access(record, X_OK) == 0 ? record : NULL;
}
