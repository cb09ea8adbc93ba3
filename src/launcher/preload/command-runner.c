#include "command-runner.h"

#include <stdlib.h>
#include <sys/auxv.h>

#include "../compiler-name.h"
#include "../constants.h"
#include "../program-file.h"
#include "programs.h"
#include "table.h"

static const char *runner;

void find_command_runner(void) {
  const char *program = (const char *)getauxval(AT_EXECFN);
  if (getenv(CACHE_COMMANDS_VARIABLE) != NULL && program != NULL && runs_commands(program)) runner = table_lookup("=commands");
}

const char *command_runner(void) { return runner; }

/* make has to see for itself that a program cannot start, because it then reports that or tries a shell. */
bool is_cacheable_command(const char *path) {
  return runner != NULL && path != NULL && !runs_commands(path) && !is_hgbuild(path) && can_start(path);
}
