#include "platform.h"

#include "spawner.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agent-socket.h"
#include "children.h"
#include "commands.h"
#include "find-compiler.h"
#include "received.h"
#include "signals.h"
#include "text.h"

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
  struct run run = take_run(fields);
  char **args = run.argv++;
  if (fields->at < fields->end) run.executable = take_string(fields);
  bool is_valid = well_formed(fields) && args[0] != NULL && args[1] != NULL;
  int error = !is_valid ? EINVAL : chdir(args[0]) < 0 ? errno : start_child(&run);
  free_list(args);
  free_list(run.env);
  free(run.executable);
  return is_valid && chdir("/") == 0 && (error == 0 || send_failure(FAILED_RUN, error, run.number));
}

static bool handle_runs_and_kills(void) {
  uint8_t type;
  struct fields fields;
  enum frame_status received;
  while ((received = next_frame(&type, &fields)) == FRAME_READY) {
    if (type == KILL) kill_child(take_u32(&fields));
    else if (type != KEEPALIVE && (type != RUN || !handle_run(&fields))) return false;
  }
  return received == FRAME_INCOMPLETE;
}

static _Noreturn void serve(void) {
  for (;;) {
    struct pollfd fds[1 + CHILDREN_POLL_MAX] = {{.fd = agent_fd(), .events = POLLIN}};
    nfds_t count = 1 + poll_children(fds + 1);
    bool has_command = wait_for(fds, count, count > 1 ? CHILD_POLL_MS : -1) > 0 && fds[0].revents != 0;
    if (count == 1) reap_orphans();
    if (has_command && !(receive_from_agent() && handle_runs_and_kills())) break;
    if (count > 1 && !serve_children()) break;
  }
  kill_children();
  _exit(EXIT_FAILURE);
}

void serve_as_spawner(void) {
  use_as_agent(NODE_DESCRIPTOR);
  install_signal_handlers(kill_children);
  serve();
}

void serve_as_build_spawner(void) {
  static char *none[] = {NULL};
  install_signal_handlers(kill_children);
  if (!connect_to_agent() || !send_build(&(struct call){.tool = BUILD_SPAWNER_OPTION, .compiler = NO_COMPILER, .args = none}))
    _exit(EXIT_FAILURE);
  environ = none;
  serve();
}

static pid_t build_spawner;

void start_build_spawner(char **changes) {
  char *argv[] = {text("%s/dist/launcher", package_folder()), BUILD_SPAWNER_OPTION, NULL};
  if ((build_spawner = fork()) != 0) return;
  int null = open("/dev/null", O_RDWR | O_CLOEXEC);
  for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++) dup2(null, fd);
  signal(SIGTERM, SIG_DFL); /* The build may ignore it. */
  restore_signals();
  execve(argv[0], argv, changed_environment(changes));
  _exit(EXIT_FAILURE);
}

void stop_build_spawner(void) {
  if (build_spawner <= 0) return;
  kill(build_spawner, SIGTERM);
  kill(build_spawner, SIGCONT);
  while (waitpid(build_spawner, NULL, 0) < 0 && errno == EINTR) continue;
}
