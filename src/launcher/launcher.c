/*
 * The launcher runs in place of a compiler. It sends the call to the local node's agent and carries out the agent's
 * commands, unless it can repeat an earlier cache hit. On any failure it execs the real compiler. Overview: docs/protocols/launcher.md
 */
#include "platform.h"

#include <stdlib.h>
#include <string.h>

#include "agent-socket.h"
#include "call.h"
#include "children.h"
#include "commands.h"
#include "constants.h"
#include "descriptors.h"
#include "early-call.h"
#include "ending.h"
#include "find-compiler.h"
#include "known-build.h"
#include "monotonic.h"
#include "process-state.h"
#include "received.h"
#include "records/call-record.h"
#include "shell-changes.h"
#include "signals.h"
#include "spawner.h"
#include "traced.h"

/* The agent has hung up without a word, or has told this launcher to try its records again. */
enum session_end { REFUSED, SENT_BACK };

/* Executes the agent's commands until the call ends or the connection is lost. */
static enum session_end serve_agent(const struct call *call) {
  if (!send_hello(call)) handle_agent_loss();
  set_recursion_guard();
  int64_t received_at = now_ms();
  for (bool has_heard = false;;) {
    struct pollfd fds[1 + CHILDREN_POLL_MAX] = {{.fd = agent_fd(), .events = POLLIN}};
    nfds_t count = 1 + poll_children(fds + 1);
    int64_t timeout = received_at + LAUNCHER_SILENCE_MS - now_ms();
    int ready = wait_for(fds, count, timeout > 0 ? (int)timeout : 0);
    if (ready == 0) handle_agent_silence(call->args);
    if (ready > 0 && fds[0].revents != 0) {
      bool is_open = receive_from_agent();
      if (!is_open && !has_heard) return REFUSED;
      if (!is_open) handle_agent_loss();
      has_heard = true;
      received_at = now_ms();
      if (!handle_commands()) handle_agent_loss();
      if (is_sent_back()) return SENT_BACK;
    }
    if (count > 1 && !serve_children()) handle_agent_loss();
  }
}

int main(int argc, char **argv) {
  exec_if_renamed(argv);
  if (argc > 2 && strcmp(argv[1], RESTORE_OPTION) == 0) exec_restored(argv + 2);
  if (argc == 3 && strcmp(argv[1], SHELL_CHANGES_OPTION) == 0) print_shell_changes(argv[2]);
  if (argc == 2 && strcmp(argv[1], SPAWNER_OPTION) == 0) serve_as_spawner();
  if (argc == 2 && strcmp(argv[1], BUILD_SPAWNER_OPTION) == 0) serve_as_build_spawner();
  /* Within a build, the script's shell was started with the preload library, which is not meant for compilers. */
  undo_shell_changes(build_arguments(argv) == NULL ? "LD_PRELOAD=" : NULL);
  char **build = build_arguments(argv);
  if (build != NULL) run_known_build(build);
  struct call call = read_call(argv);
  prepare_ending(&call);
  bool is_nested = getenv(GUARD_VARIABLE) != NULL && !call.is_followed;
  if (is_nested || (call.called_path != NULL && !call.is_relative) || !can_print()) exec_compiler();
  bool has_tracer = is_traced();
  if (!has_tracer && strcmp(call.compiler, NO_COMPILER) != 0) serve_early_call(&call);
  /* Only the node can tell an observed command all that a call within it has read. */
  if (command_tracer() == 0 && !has_tracer) repeat_call(&call);
  bool connected = connect_to_agent();
  /* hgbuild.js starts a node and runs us again. A tracer would wait for that node to exit. */
  if (!connected && !has_tracer) exec_node(node_arguments(&call, argv));
  install_signal_handlers(clean_up);
  if (!connected) compile_locally(NO_NODE);
  bool is_refused = serve_agent(&call) == REFUSED;
  disconnect_agent();
  discard_received();
  remove_recursion_guard();
  restore_signals();
  /* A node that still runs may be of another version. hgbuild.js replaces it, or says why the call stays local. */
  char **node_args = is_refused && !has_tracer ? node_arguments(&call, argv) : NULL;
  if (node_args != NULL && ask_agent("status", "") != NULL) exec_node(node_args);
  if (!is_refused) repeat_call_again(&call);
  install_signal_handlers(clean_up);
  if (!is_refused && connect_to_agent()) serve_agent(&call);
  compile_locally(NODE_LOST);
}
