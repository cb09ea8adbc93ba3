#include "command-runner.h"

#include <limits.h>
#include <string.h>
#include <sys/auxv.h>

#include "../compiler-name.h"
#include "../constants.h"
#include "../program-file.h"
#include "../scratch.h"
#include "../switches.h"
#include "programs.h"
#include "table.h"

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
