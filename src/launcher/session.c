#include "session.h"

#include "agent-socket.h"
#include "children.h"
#include "commands.h"
#include "ending.h"
#include "constants.h"
#include "monotonic.h"
#include "signals.h"

enum session_end serve_agent(const struct call *call) {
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
