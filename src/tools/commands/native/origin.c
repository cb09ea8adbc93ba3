#include "command.h"

#include "origin.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../../../launcher/compiler-name.h"
#include "../../../launcher/descriptors.h"
#include "../../../launcher/text.h"
#include "../../../launcher/wire.h"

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
