#include "hgbuild-args.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "compiler-name.h"
#include "constants.h"
#include "text.h"

static const struct {
  const char *option, *variable, *value;
} OPTIONS[] = LAUNCHER_OPTIONS;
enum { OPTION_COUNT = sizeof OPTIONS / sizeof *OPTIONS };

static int option_of(const char *arg) {
  int option = 0;
  while (option < OPTION_COUNT && strcmp(arg, OPTIONS[option].option) != 0) option++;
  return option;
}

size_t count_options(char *const *args) {
  size_t count = 0;
  while (args[count] != NULL && option_of(args[count]) < OPTION_COUNT) count++;
  return count;
}

const char *option_variable(const char *option) { return OPTIONS[option_of(option)].variable; }
const char *option_value(const char *option) { return OPTIONS[option_of(option)].value; }

bool names_target(char *const *args) {
  if (getenv("HG_NODE_STARTED") != NULL || strstr(base_name(args[0]), "clang") != NULL || is_other_compiler(args[0])) return false;
  for (char *const *arg = args + 1; *arg != NULL; arg++) {
    if (strncmp(*arg, "--target=", strlen("--target=")) == 0) return true;
  }
  return false;
}

bool announces_place(const char *tool) {
  if (getenv("HG_BUILD") != NULL) return false;
  return strcmp(tool, "cc") == 0 || strcmp(tool, "c++") == 0 || getenv("HG_VERBOSE") != NULL || isatty(STDERR_FILENO);
}
