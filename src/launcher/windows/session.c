#include "../session.h"

#include "../agent-socket.h"
#include "../commands.h"
#include "../ending.h"
#include "../constants.h"
#include "agent-pipe.h"
#include "children.h"
#include "interrupts.h"

enum session_end serve_agent(const struct call *call) {
  if (!send_hello(call)) handle_agent_loss();
  set_recursion_guard();
  ULONGLONG received_at = GetTickCount64();
  for (;;) {
    HANDLE events[2 + CHILDREN_EVENTS_MAX] = {interrupted(), agent_read_event()};
    DWORD count = 2 + children_events(events + 2);
    ULONGLONG silence = GetTickCount64() - received_at;
    DWORD timeout = silence < LAUNCHER_SILENCE_MS ? (DWORD)(LAUNCHER_SILENCE_MS - silence) : 0;
    if (WaitForMultipleObjects(count, events, FALSE, timeout) == WAIT_TIMEOUT) handle_agent_silence(call->args);
    if (WaitForSingleObject(interrupted(), 0) == WAIT_OBJECT_0) exit_with_code(EXIT_INTERRUPTED);
    if (WaitForSingleObject(agent_read_event(), 0) == WAIT_OBJECT_0) {
      if (!receive_from_agent()) handle_agent_loss();
      received_at = GetTickCount64();
      if (!handle_commands()) handle_agent_loss();
    }
    if (!serve_children()) handle_agent_loss();
  }
}
