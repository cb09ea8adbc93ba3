#include "early-call.h"

#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agent-socket.h"
#include "children.h"
#include "compiler-name.h"
#include "constants.h"
#include "ending.h"
#include "local-slot.h"
#include "monotonic.h"
#include "records/call-record.h"
#include "records/node-state.h"
#include "signals.h"
#include "start-fifo.h"
#include "text.h"

/* Makefiles ask for a compiler's version even if they have nothing to do. */
static bool is_query(char *const *args) {
  while (*args != NULL && args[0][0] == '-' && args[0][1] != '\0') args++;
  return *args == NULL;
}

static bool is_object_or_library(const char *word) {
  const char *extension = strrchr(base_name(word), '.');
  if (extension == NULL || strstr(word, ".so") != NULL) return true;
  return strcmp(extension, ".o") == 0 || strcmp(extension, ".a") == 0 || strcmp(extension, ".dylib") == 0;
}

/* A link that is worth caching has a record. */
static bool is_plain_link(const struct call *call) {
  if (!looks_like_compiler(call->tool) || is_other_compiler(call->tool)) return false;
  for (char *const *arg = call->args; *arg != NULL; arg++) {
    if (strcmp(*arg, "-o") == 0 && arg[1] != NULL) arg++;
    else if (**arg == '@' || strcmp(*arg, "-") == 0 || strncmp(*arg, "-x", 2) == 0 || strncmp(*arg, "-flto", 5) == 0) return false;
    else if (**arg != '-' && !is_object_or_library(*arg)) return false;
  }
  return true;
}

/* Spec: src/repeats/early-calls.ts */
static void report(const struct bytes *hello, double began_ms, int exit_code) {
  struct bytes hex = {0};
  for (size_t at = FRAME_HEAD_BYTES; at < hello->length; at++)
    put(&hex, (char[]){"0123456789abcdef"[hello->at[at] >> 4], "0123456789abcdef"[hello->at[at] & 15]}, 2);
  put_u8(&hex, '\0');
  int reports = open_reports();
  append_report(reports, text(EARLY_CALL_REPORT "%.0f\t%.0f\t%d\t%s", began_ms, wall_time_ms() - began_ms, exit_code, (char *)hex.at));
  close(reports);
}

/* The node must hear of the outputs before the build goes on, so the compiler is our child. Returns if it cannot be started. */
static void run_and_report(const struct call *call, enum early_event event) {
  struct bytes hello = {0}, argv = {0};
  int reports = open_reports(), status;
  if (reports < 0 || close(reports) < 0 || !put_brief_hello(&hello, call)) return;
  put(&argv, call->called_path == NULL ? &call->compiler : &call->called_path, sizeof(char *));
  char **arg = call->args;
  do put(&argv, arg, sizeof *arg);
  while (*arg++ != NULL);
  install_signal_handlers(clean_up);
  tell_build(event);
  take_local_slot(call->args);
  set_recursion_guard();
  double began_ms = wall_time_ms();
  struct run run = {.out = INHERIT, .err = INHERIT, .argv = (char **)(void *)argv.at, .env = (char *[]){NULL}, .executable = call->compiler};
  if (start_child(&run) != 0 || !await_last_step(&status)) exec_compiler();
  if (WIFEXITED(status)) report(&hello, began_ms, WEXITSTATUS(status));
  exit_with_status(status);
}

void serve_early_call(const struct call *call) {
  enum start_phase phase = find_start_fifo();
  if (phase == NODE_KNOWS_BUILD) return;
  if (is_query(call->args) && !call->is_followed) exec_compiler();
  if (phase == MAY_GO_AHEAD && !call->is_followed) {
    accept_stopped_node(true);
    struct last_run last = repeat_call(call);
    accept_stopped_node(false);
    bool is_quick = last.cost_ms > 0 ? last.cost_ms <= QUICK_CALL_MAX_MS : is_plain_link(call);
    if (is_quick && last.has_state) run_and_report(call, last.is_compile ? COMPILE_RAN : OTHER_CALL);
  }
  tell_build(OTHER_CALL);
  await_end_of_start();
}
