/*
 * `run-command LIBRARY PROGRAM ARGV...` stands for one command of make or ninja. LIBRARY is the build's preload library,
 * which has started it. It repeats the command's effects from a record, or runs the command under observation, or becomes it.
 * Spec: docs/development/commands.md
 */
#include "command.h"

#include <errno.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/resource.h>
#include <unistd.h>

#include "../../../launcher/agent-socket.h"
#include "../../../launcher/descriptors.h"
#include "../../../launcher/monotonic.h"
#include "../../../launcher/process-state.h"
#include "../../../launcher/records/file-digests.h"
#include "../../../launcher/records/node-state.h"
#include "../../../launcher/switches.h"
#include "../../../launcher/text.h"
#include "../../../launcher/traced.h"
#include "context.h"
#include "lookup.h"
#include "reports.h"
#include "trace.h"

static bool may_use_cache(void) {
  struct rlimit limit; /* A write beyond `ulimit -f` would end this process. */
  if (!is_on(CACHE_COMMANDS_VARIABLE) || getenv("HG_BUILD") == NULL || !can_print() || is_traced()) return false;
  if (getrlimit(RLIMIT_FSIZE, &limit) < 0 || limit.rlim_cur != RLIM_INFINITY) return false;
  return all_utf8(command.argv) && all_utf8(environ) && find_agent(open_node_state) && node_sees_our_files();
}

/* Returns in the process that is to become the command. */
static void serve(const char *library) {
  command.began_ms = wall_time_ms();
  clock_gettime(CLOCK_REALTIME_COARSE, &command.first_file_time);
  command.cwd = getcwd(NULL, 0);
  command.wrappers = dirname(dirname(text("%s", library)));
  command.package = realpath(dirname(text("%s", (const char *)getauxval(AT_EXECFN))), NULL);
  if (command.cwd == NULL || command.package == NULL || !may_use_cache()) return;
  enum origin origin = find_origin();
  if (origin == NO_RULE) return;
  name_command();
  if (origin == TEST_OR_INSTALL) report_run("test-or-install", "", 0);
  if (origin == SHELL_FUNCTION) report_start();
  if (origin != RULE) return;
  find_context();
  begin_hashing(COMMAND_HASHED_MAX_BYTES);
  if (look_up()) observe();
}

int main(int argc, char **argv) {
  if (argc < 4) return 2;
  command.program = argv[2];
  command.argv = argv + 3;
  serve(argv[1]);
  execv(command.program, command.argv);
  int error = errno;
  perror(command.argv[0]);
  return error == ENOENT ? EXIT_NOT_FOUND : EXIT_NOT_RUNNABLE;
}
