#include "hgbuild-args.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "compiler-name.h"
#include "constants.h"
#include "text.h"

static const struct {
  /* `value` is NULL if the option takes an argument. */
  const char *option, *variable, *value;
  bool is_for_launcher;
} OPTIONS[] = HGBUILD_OPTIONS;
enum { OPTION_COUNT = sizeof OPTIONS / sizeof *OPTIONS };

static int option_of(const char *arg) {
  const char *name = text("%.*s", (int)strcspn(arg, "="), arg);
  int option = 0;
  while (option < OPTION_COUNT && strcmp(OPTIONS[option].value == NULL ? name : arg, OPTIONS[option].option) != 0) option++;
  return option;
}

static bool is_option(const char *arg) { return arg != NULL && option_of(arg) < OPTION_COUNT; }

size_t count_options(char *const *args) {
  size_t count = 0;
  while (is_option(args[count]) && OPTIONS[option_of(args[count])].is_for_launcher) count++;
  return count;
}

char **after_options(char **args) {
  while (is_option(*args)) args += option_value(*args) == NULL && strchr(*args, '=') == NULL && args[1] != NULL ? 2 : 1;
  return *args != NULL && strcmp(*args, "--") == 0 ? args + 1 : args;
}

const char *option_setting(const char *variable, char **args) {
  for (char **end = after_options(args); args < end; args++)
    if (is_option(*args) && strcmp(option_variable(*args), variable) == 0) return option_value(*args);
  return getenv(variable);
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
