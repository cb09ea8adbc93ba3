#include "platform.h"

#include "spawner.h"

#include <stdlib.h>
#include <unistd.h>

#include "agent-socket.h"
#include "children.h"
#include "received.h"
#include "signals.h"

enum {
  NODE_DESCRIPTOR = 3,
  /* A child that ignores SIGTERM causes no event, so we look this often whether it is time for SIGKILL. */
  CHILD_POLL_MS = 1000
};

/* The strings of a list share one block, which begins with the first. */
static void free_list(char **list) {
  free(list[0]);
  free(list);
}

/* The first argument is the working directory. We leave it again, so that its volume can be unmounted. */
static bool handle_run(struct fields *fields) {
  struct run run = {.number = take_u32(fields)};
  run.out = take_u8(fields);
  run.err = take_u8(fields);
  char **args = take_list(fields);
  run.argv = args + 1;
  run.env = take_list(fields);
  if (fields->at < fields->end) run.executable = take_string(fields);
  bool is_valid = well_formed(fields) && args[0] != NULL && args[1] != NULL;
  bool started = is_valid && chdir(args[0]) == 0 && start_child(&run) == 0 && chdir("/") == 0;
  free_list(args);
  free_list(run.env);
  free(run.executable);
  return started;
}

static bool handle_commands(void) {
  uint8_t type;
  struct fields fields;
  enum frame_status received;
  while ((received = next_frame(&type, &fields)) == FRAME_READY) {
    if (type == KILL) kill_child(take_u32(&fields));
    else if (type != RUN || !handle_run(&fields)) return false;
  }
  return received == FRAME_INCOMPLETE;
}

void serve_as_spawner(void) {
  use_as_agent(NODE_DESCRIPTOR);
  install_signal_handlers(kill_children);
  for (;;) {
    struct pollfd fds[1 + CHILDREN_POLL_MAX] = {{.fd = agent_fd(), .events = POLLIN}};
    nfds_t count = 1 + poll_children(fds + 1);
    bool has_command = wait_for(fds, count, count > 1 ? CHILD_POLL_MS : -1) > 0 && fds[0].revents != 0;
    if (count == 1) reap_orphans();
    if (has_command && !(receive_from_agent() && handle_commands())) break;
    if (count > 1 && !serve_children()) break;
  }
  kill_children();
  _exit(EXIT_FAILURE);
}
