/*
 * The Windows counterpart of ../launcher.c, using a named pipe. A Windows program cannot become another, so the launcher
 * starts the compiler in a job object that ends with it, passes on its command line verbatim, and exits with its code. A
 * call that programs could parse differently (`*.c`, doubled quotes) stays local. Wrappers and neighbouring tools are
 * copies of the launcher that record their program, and the directories above them are junctions.
 */
#include "../platform.h"

#include <string.h>
#include <windows.h>

#include "../agent-socket.h"
#include "../commands.h"
#include "../compiler-name.h"
#include "../constants.h"
#include "../ending.h"
#include "../find-compiler.h"
#include "../user-path.h"
#include "agent-pipe.h"
#include "call.h"
#include "children.h"
#include "wide.h"

/* Ctrl-C and the closing of the console window set this event instead of killing us. Children receive them themselves. */
static HANDLE interrupted;

static BOOL WINAPI on_interrupt(DWORD what) {
  (void)what;
  SetEvent(interrupted);
  return TRUE;
}

/* Executes the agent's commands until the call ends or the connection is lost. */
static _Noreturn void serve_agent(const struct call *call) {
  if (!send_hello(call)) handle_agent_loss();
  set_recursion_guard();
  ULONGLONG received_at = GetTickCount64();
  for (;;) {
    HANDLE events[2 + CHILDREN_EVENTS_MAX] = {interrupted, agent_read_event()};
    DWORD count = 2 + children_events(events + 2);
    ULONGLONG silence = GetTickCount64() - received_at;
    DWORD timeout = silence < LAUNCHER_SILENCE_MS ? (DWORD)(LAUNCHER_SILENCE_MS - silence) : 0;
    if (WaitForMultipleObjects(count, events, FALSE, timeout) == WAIT_TIMEOUT) handle_agent_silence(call->args);
    if (WaitForSingleObject(interrupted, 0) == WAIT_OBJECT_0) exit_with_code((int)STATUS_CONTROL_C_EXIT);
    if (WaitForSingleObject(agent_read_event(), 0) == WAIT_OBJECT_0) {
      if (!receive_from_agent()) handle_agent_loss();
      received_at = GetTickCount64();
      if (!handle_commands()) handle_agent_loss();
    }
    if (!serve_children()) handle_agent_loss();
  }
}

int main(int count, char **args) {
  if (count == 2 && strcmp(args[1], CHECK_PIPE_OPTION) == 0) return !is_own_pipe(GetStdHandle(STD_INPUT_HANDLE));
  interrupted = CreateEventW(NULL, TRUE, FALSE, NULL);
  SetConsoleCtrlHandler(on_interrupt, TRUE);
  struct call call = read_windows_call();
  prepare_ending(&call);
  char *path = without_wrappers(variable("PATH"));
  if (path != NULL) set_variable("PATH", path);
  /* Without symlinks, the tools next to a compiler need wrappers too. */
  bool is_compiler = looks_like_compiler(call.compiler) || looks_like_compiler(call.tool);
  if (variable(GUARD_VARIABLE) != NULL || !is_compiler || !is_unambiguous_call()) exec_compiler();
  bool connected = connect_to_agent();
  /* hgbuild.js starts a node and runs us again. */
  if (!connected && call.by_hgbuild && variable("HG_NODE_STARTED") == NULL) exec_script("hgbuild.js", raw_args());
  if (!connected) compile_locally(NO_NODE);
  serve_agent(&call);
}
