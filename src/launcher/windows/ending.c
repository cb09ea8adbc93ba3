#include "../ending.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <windows.h>

#include "../agent-socket.h"
#include "../children.h"
#include "../fatal.h"
#include "../find-compiler.h"
#include "../local-slot.h"
#include "../text.h"
#include "call.h"
#include "command-line.h"
#include "programs.h"
#include "wide.h"

static const struct call *call;

void prepare_ending(const struct call *the_call) { call = the_call; }

void exit_with_code(int code) {
  clean_up();
  ExitProcess((UINT)code);
}

void exit_with_status(int code) { exit_with_code(code); }

/* Windows has no exec, so wait for the program and exit with its code. */
int exec_program(const char *program, char *const *argv, bool keeps_agent) {
  char *path = strpbrk(program, "/\\") == NULL ? find_in_path(program) : text("%s", program);
  clean_up();
  if (!keeps_agent) disconnect_agent();
  set_recursion_guard();
  /* If the arguments are unchanged, pass on the original command line verbatim. */
  size_t at = 0;
  while (argv[at + 1] != NULL && call->args[at] != NULL && strcmp(argv[at + 1], call->args[at]) == 0) at++;
  bool is_call = argv[at + 1] == NULL && call->args[at] == NULL;
  wchar_t *line = is_call ? continued_command_line(program, raw_compiler_args()) : build_command_line(argv);
  return path == NULL ? ENOENT : exec_command_line(path, line);
}

void exec_compiler(void) {
  disconnect_agent();
  set_recursion_guard();
  int error = exec_command_line(call->compiler, continued_command_line(call->compiler, raw_compiler_args()));
  fatal(error == ENOENT ? EXIT_NOT_FOUND : EXIT_NOT_RUNNABLE, NULL, "cannot run %s: %s", call->compiler, strerror(error));
}

void compile_locally(enum fallback_reason why) {
  prepare_fallback(call, why);
  take_local_slot(call->args);
  exec_compiler();
}

void set_recursion_guard(void) {
  static bool raised;
  if (raised) return;
  raised = true;
  char *guarded = variable(GUARD_VARIABLE);
  set_variable(GUARD_VARIABLE, guarded == NULL ? call->compiler : text("%s;%s", guarded, call->compiler));
}
