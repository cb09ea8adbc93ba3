#include "command.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "../../../launcher/compiler-name.h"
#include "../../../launcher/descriptors.h"
#include "../../../launcher/text.h"
#include "../../../launcher/user-path.h"

struct command command;

struct key in_hex(const unsigned char *digest) {
  struct key key = {{0}};
  for (int i = 0; i < 2 * DIGEST_BYTES; i++) key.hex[i] = "0123456789abcdef"[digest[i / 2] >> (i % 2 ? 0 : 4) & 15];
  return key;
}

struct key end_key(struct sha256 *hash) {
  struct key key;
  end_sha256_in_hex(hash, key.hex);
  return key;
}

bool is_same_inode(const struct stat *one, const struct stat *other) {
  return one->st_dev == other->st_dev && one->st_ino == other->st_ino;
}

bool is_within(const char *path, const char *directory) {
  size_t length = strlen(directory);
  return strncmp(path, directory, length) == 0 && (path[length] == '\0' || path[length] == '/');
}

bool matches_any(const char *text, const char *const *patterns) {
  while (*patterns != NULL && (**patterns != *text || fnmatch(*patterns, text, 0) != 0)) patterns++;
  return *patterns != NULL;
}

static bool names_wrappers(const char *path) { return strstr(path, command.wrappers) != NULL; }
static bool is_about_jobs(const char *word) { return strncmp(word, "-j", 2) == 0 || strncmp(word, "--jobserver-", 12) == 0; }

/* A list without the items that pass a test. */
static char *without(const char *list, const char *separator, bool (*is_dropped)(const char *)) {
  char *rest = text("%s", list), *kept = memset(reallocate(NULL, strlen(list) + 2), 0, 1);
  for (char *item; (item = strsep(&rest, separator)) != NULL;)
    if (!is_dropped(item)) strcat(strcat(kept, item), separator);
  return kept;
}

bool is_wrapper_path(const char *value) { return is_within(value, command.wrappers) && strchr(value, ' ') == NULL; }

bool is_of_session(const char *name) {
  static const char *const OF_SESSION[] = SESSION_VARIABLES, *const OF_SHELL[] = SHELL_VARIABLES;
  return matches_any(name, OF_SESSION) || matches_any(name, OF_SHELL);
}

/* What counts of a variable, or NULL. The wrappers' paths and the jobserver differ between builds that are otherwise equal. */
static const char *counted_value(const char *name, const char *value) {
  static const char *const COUNTED[] = COUNTED_OPTIONS;
  const char *path = strcmp(name, "PATH") == 0 ? without_wrappers(value) : NULL;
  if (strcmp(name, "PATH") == 0 || strcmp(name, "LD_PRELOAD") == 0) return without(path == NULL ? value : path, ":", names_wrappers);
  if (strcmp(name, "MAKEFLAGS") == 0 || strcmp(name, "MFLAGS") == 0) {
    const char *flags = without(value, " ", is_about_jobs);
    return flags + strspn(flags, " ");
  }
  if (matches_any(name, COUNTED)) return value;
  return is_of_session(name) || is_wrapper_path(value) ? NULL : value;
}

static void add_environment(struct sha256 *hash) {
  size_t count = 0;
  while (environ[count] != NULL) count++;
  char **sorted = memcpy(reallocate(NULL, count * sizeof *sorted), environ, count * sizeof *sorted);
  qsort(sorted, count, sizeof *sorted, by_text);
  for (size_t i = 0; i < count; i++) {
    char *value = text("%s", sorted[i]), *name = strsep(&value, "=");
    const char *counted = counted_value(name, value == NULL ? "" : value);
    if (counted != NULL) add_text(hash, text("%s=%s", name, counted));
  }
}

void name_command(void) {
  struct sha256 hash = begin_sha256();
  umask(command.umask = umask(0));
  size_t count = 0;
  while (command.argv[count] != NULL) count++;
  add_text(&hash, text("hybridgrid command %d %o %u %u %zu", COMMAND_FORMAT, command.umask, geteuid(), getegid(), count));
  struct utsname system = {0};
  uname(&system);
  add_text(&hash, system.machine);
  add_text(&hash, command.cwd);
  add_text(&hash, command.program);
  for (size_t i = 0; i < count; i++) add_text(&hash, command.argv[i]);
  add_environment(&hash);
  command.looked = command.name = end_key(&hash);
}

/* make passes its own stdout on to a recipe, or a temporary file. ninja always uses a pipe. */
static bool is_captured_by_make(const char *name) {
  struct stat own, of_make;
  if (strstr(base_name(name), "make") == NULL || fstat(STDOUT_FILENO, &own) < 0 || !S_ISFIFO(own.st_mode)) return false;
  return stat(text("/proc/%d/fd/1", getppid()), &of_make) < 0 || of_make.st_ino != own.st_ino;
}

struct fields strings_of(pid_t process, const char *file) {
  enum { CHUNK_BYTES = 4096 };
  struct bytes line = {0};
  int fd = open(text("/proc/%d/%s", process, file), O_RDONLY | O_CLOEXEC);
  for (ssize_t count; (count = read(fd, make_room(&line, CHUNK_BYTES), CHUNK_BYTES)) > 0;) line.length += (size_t)count;
  close(fd);
  return (struct fields){line.at, line.at + line.length, false};
}

static pid_t parent_of(pid_t process) {
  const char *after_name = strrchr(system_text(text("/proc/%d/stat", process)), ')');
  return after_name == NULL || strlen(after_name) < sizeof ") S " ? 0 : atoi(after_name + strlen(") S "));
}

/* CMake's makefiles name each target by a path, such as `tests/CMakeFiles/x.dir/build`, whose directories do not count. */
static bool has_uncached_goal(struct fields arguments) {
  static const char *const GOALS[] = UNCACHED_GOALS;
  for (const char *before = "", *argument; arguments.at < arguments.end && !arguments.bad; before = argument) {
    argument = take_text(&arguments);
    if (*argument == '-' || strchr(argument, '=') != NULL || strcmp(before, "-C") == 0 || strcmp(before, "-f") == 0) continue;
    for (const char *const *goal = GOALS; *goal != NULL; goal++)
      if (strstr(strstr(argument, "/install") ? argument : base_name(argument), *goal) != NULL) return true;
  }
  return false;
}

enum origin find_origin(void) {
  struct bytes directories = {0};
  enum origin origin = RULE;
  for (pid_t first = getppid(), process = first; process > 0; process = parent_of(process)) {
    struct fields arguments = strings_of(process, "cmdline");
    const char *name = take_text(&arguments);
    if (process == first && is_captured_by_make(name)) return SHELL_FUNCTION;
    if (strcmp(base_name(name), "ctest") == 0) origin = TEST_OR_INSTALL;
    if (!runs_commands(name)) continue;
    if (has_uncached_goal(arguments)) origin = TEST_OR_INSTALL;
    char *directory = realpath(text("/proc/%d/cwd", process), NULL);
    if (directory != NULL) put(&directories, &directory, sizeof directory);
  }
  if (directories.length == 0) return NO_RULE;
  put(&directories, &(char *){NULL}, sizeof(char *));
  command.build_directories = (char **)(void *)directories.at;
  return origin;
}
