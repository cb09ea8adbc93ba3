#include "ending.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agent-socket.h"
#include "children.h"
#include "fatal.h"
#include "find-compiler.h"
#include "local-slot.h"
#include "signals.h"
#include "text.h"

static const struct call *call;

void prepare_ending(const struct call *the_call) { call = the_call; }

void replace_fallback(char **argv) {
  static struct call changed;
  changed = *call;
  changed.compiler = argv[0];
  changed.args = argv + 1;
  call = &changed;
}

void compile_locally(enum fallback_reason why) {
  prepare_fallback(call, why);
  take_local_slot(call->args);
  exec_compiler();
}

void exec_compiler(void) {
  int error = exec_program(call->compiler, compiler_argv(call), false);
  fatal(error == ENOENT ? EXIT_NOT_FOUND : EXIT_NOT_RUNNABLE, NULL, "cannot run %s: %s", call->compiler, strerror(error));
}

int exec_program(const char *program, char *const *argv, bool keeps_agent) {
  clean_up();
  set_recursion_guard();
  if (keeps_agent) keep_agent_open();
  restore_signals();
  adopt_orphans(false);
  execvp(program, argv);
  return errno;
}

void exit_with_code(int code) {
  clean_up();
  /* The agent reports the signal that ended a child as a shell would, but the build can tell the difference. */
  if (code > 128 && code == 128 + last_child_signal()) die_by_signal(code - 128);
  _exit(code);
}

void exit_with_status(int wait_status) {
  clean_up();
  if (WIFEXITED(wait_status)) _exit(WEXITSTATUS(wait_status));
  die_by_signal(WTERMSIG(wait_status));
}

static bool raised;

void set_recursion_guard(void) {
  if (raised) return;
  raised = true;
  const char *guarded = getenv(GUARD_VARIABLE);
  setenv(GUARD_VARIABLE, guarded == NULL || *guarded == '\0' ? call->compiler : text("%s:%s", guarded, call->compiler), 1);
}

void remove_recursion_guard(void) {
  unsetenv(GUARD_VARIABLE);
  raised = false;
}
