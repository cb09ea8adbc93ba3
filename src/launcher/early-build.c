#include "early-build.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agent-socket.h"
#include "constants.h"
#include "descriptors.h"
#include "monotonic.h"
#include "records/node-state.h"
#include "signals.h"
#include "start-fifo.h"
#include "text.h"
#include "traced.h"

enum { POLL_MS = 10, DESCRIPTORS_MAX = 16384 };

static struct saved_build saved;
static bool is_quiet, is_wanted, has_failed;
static int fifo = -1;
static unsigned long cached, ran;
static pid_t node;
static int64_t wanted_at;

static char *new_build_id(void) {
  unsigned char bytes[BUILD_ID_BYTES];
  int fd = open("/dev/urandom", O_RDONLY | O_CLOEXEC);
  bool is_read = read(fd, bytes, sizeof bytes) == sizeof bytes;
  close(fd);
  char *id = "";
  for (size_t i = 0; is_read && i < sizeof bytes; i++) id = text("%s%02x", id, bytes[i]);
  return is_read ? id : NULL;
}

bool prepare_early_build(const struct call *call, struct run *run) {
  char *build = is_traced() || !find_saved_build(call, &saved) ? NULL : new_build_id();
  if (build == NULL || (fifo = open_start_fifo(build, saved.may_go_ahead)) < 0) return false;
  *run = (struct run){.argv = saved.argv, .env = joined_lists(saved.changes, (char *[]){text("HG_BUILD=%s", build), NULL})};
  is_quiet = is_set_after("HG_QUIET", run->env);
  return true;
}

/* Whoever reads the build's output must see its end, and its terminal's signals are not for this process. */
static void leave_build(const char *log) {
  setsid();
  int null = open("/dev/null", O_RDWR), out = open(log, O_WRONLY | O_APPEND | O_CREAT, 0600);
  dup2(null, STDIN_FILENO);
  dup2(out < 0 ? null : out, STDOUT_FILENO);
  dup2(STDOUT_FILENO, STDERR_FILENO);
  for (int fd = STDERR_FILENO + 1; fd < DESCRIPTORS_MAX; fd++) close(fd);
}

static pid_t start_node(void) {
  pid_t pid = fork();
  if (pid != 0) return pid;
  leave_build(saved.node_log);
  environ = changed_environment(saved.node_changes);
  restore_signals();
  execv(saved.node_argv[0], saved.node_argv);
  _exit(EXIT_NOT_FOUND);
}

static void read_events(void) {
  char events[256];
  for (ssize_t count; fifo >= 0 && (count = read(fifo, events, sizeof events)) > 0;) {
    if (!is_wanted) wanted_at = now_ms();
    is_wanted = true;
    while (count-- > 0) cached += events[count] == COMPILE_CACHED, ran += events[count] == COMPILE_RAN;
  }
}

static void stop_waiting(const char *notice) {
  if (!is_quiet) dprintf(STDERR_FILENO, "hybridgrid: compiling locally %s\n", notice);
  close_start_fifo();
  fifo = -1;
}

/* A node that exits may have found another one running. */
static bool reach_node(void) {
  bool has_exited = node < 0 || (node > 0 && waitpid(node, NULL, WNOHANG) != 0);
  if (connect_to_agent()) return true;
  if (node == 0) node = start_node();
  if (has_exited) {
    has_failed = true;
    remove_stopped_state(); /* The next build starts through Node.js, which says why. */
    stop_waiting("because no node could be started; see `hg node logs`");
  } else if (fifo >= 0 && now_ms() - wanted_at > NODE_START_MS) {
    stop_waiting("until the node responds: it is still starting");
  }
  return false;
}

/* macOS also reports a child that has only stopped. */
static bool has_ended(pid_t build) {
  siginfo_t end = {0};
  return waitid(P_PID, (id_t)build, &end, WEXITED | WNOHANG | WNOWAIT) < 0 || (end.si_pid != 0 && end.si_code != CLD_STOPPED);
}

bool await_node(pid_t build) {
  for (;;) {
    bool is_over = has_ended(build);
    read_events();
    bool is_starting = is_wanted && !has_failed;
    if (is_starting && reach_node()) return true;
    if (is_over) return false;
    struct pollfd fds[] = {{.fd = child_ended_fd(), .events = POLLIN}, {.fd = fifo, .events = POLLIN}};
    wait_for(fds, fifo < 0 ? 1 : 2, is_starting ? POLL_MS : -1);
    drain_child_ended();
  }
}

/* Mirrors `elapsed` in src/cli/terminal/wording.ts. */
static const char *elapsed(int64_t ms) {
  long seconds = (long)((ms + 500) / 1000), minutes = seconds / 60, hours = minutes / 60;
  if (ms < 1000) return text("%d ms", (int)ms);
  if (ms < 60000) return text("%.1f s", (double)ms / 1000);
  if (hours >= 24) return text("%ld d %ld h", hours / 24, hours % 24);
  return hours > 0 ? text("%ld h %ld min", hours, minutes % 60) : text("%ld min %ld s", minutes, seconds % 60);
}

/* Mirrors `summaryLine` in src/cli/build/build-summary.ts. */
const char *early_summary(int64_t elapsed_ms) {
  unsigned long all = cached + ran;
  const char *hits = cached == 0 ? "" : text("%lu cached%s", cached, ran == 0 ? "" : ", ");
  const char *runs = ran == 0 ? "" : text("%lu here (%lu " NODE_STARTING ")", ran, ran);
  const char *compiles = all == 0 ? "no compiles" : text("%lu compile%s: %s%s", all, all == 1 ? "" : "s", hits, runs);
  return has_failed || (is_wanted && fifo < 0) ? NULL : text("hybridgrid: %s · %s\n", compiles, elapsed(elapsed_ms));
}

bool await_node_in_background(void) {
  close_start_fifo();
  if (!is_wanted || has_failed || fork() != 0) return false;
  restore_signals();
  leave_build("/dev/null");
  for (; now_ms() - wanted_at < NODE_START_MS; poll(NULL, 0, POLL_MS))
    if (connect_to_agent()) return true;
  remove_stopped_state();
  _exit(0);
}
