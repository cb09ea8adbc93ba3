#include "known-build.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agent-socket.h"
#include "children.h"
#include "commands.h"
#include "descriptors.h"
#include "early-build.h"
#include "ending.h"
#include "find-compiler.h"
#include "constants.h"
#include "monotonic.h"
#include "prints.h"
#include "process-state.h"
#include "progress-line.h"
#include "received.h"
#include "signals.h"
#include "spawner.h"
#include "start-fifo.h"
#include "text.h"
#include "wire.h"

static volatile pid_t build;

/* In the foreground, the terminal's signals reach the build directly. */
static void forward(int signal) {
  bool from_keyboard = signal == SIGINT || signal == SIGQUIT;
  if (!(from_keyboard && in_foreground())) kill(build, signal);
}

static void hide_progress(int signal) {
  if (signal == SIGTSTP) end_progress();
}

static void ignore(int signal) { (void)signal; }

/* After this timeout the build starts through Node, which is only slower. */
enum { FIRST_ANSWER_MS = 1000 };

/* Not with `posix_spawn`: glibc's leaves two signals ignored, and an ignored SIGCHLD would be lost. */
static bool start(const struct run *run) {
  pid_t pid = child_ended_fd() < 0 ? -1 : fork();
  if (pid == 0) {
    environ = changed_environment(run->env);
    restore_signals();
    exec_restored(run->argv);
  }
  if (pid > 0) build = pid;
  return pid > 0;
}

/* Shows the agent's progress updates. Returns false if the connection is lost; the build continues regardless. */
static bool handle_progress(void) {
  uint8_t type;
  struct fields fields;
  enum frame_status received;
  if (!receive_from_agent()) return false;
  while ((received = next_frame(&type, &fields)) == FRAME_READY) {
    size_t count;
    const unsigned char *shown = take_rest(&fields, &count);
    if (type == SHOW) show_progress(shown, count);
  }
  return received == FRAME_INCOMPLETE;
}

static int await_build(struct rusage *usage) {
  int status;
  while (wait4(build, &status, WNOHANG, usage) == 0) {
    struct pollfd fds[] = {{.fd = child_ended_fd(), .events = POLLIN}, {.fd = agent_fd(), .events = POLLIN}};
    int ready = wait_for(fds, agent_fd() < 0 ? 1 : 2, -1);
    if (ready > 0 && fds[0].revents != 0) drain_child_ended();
    if (ready > 0 && agent_fd() >= 0 && fds[1].revents != 0 && !handle_progress()) disconnect_agent();
  }
  end_progress();
  return status;
}

/* Buffers the agent's messages until it sends the next step: run the build, or exit. */
enum next { NEXT_EXIT, NEXT_RUN, AGENT_GONE };
static enum next receive_next_step(struct run *run, int timeout_ms) {
  uint8_t type;
  struct fields fields;
  while (await_frame(&type, &fields, timeout_ms)) {
    if (type == EXIT) return NEXT_EXIT;
    if (type == RUN) {
      *run = take_run(&fields);
      return well_formed(&fields) && run->argv[0] != NULL ? NEXT_RUN : AGENT_GONE;
    }
    if (type != PRINT) continue;
    uint8_t stream = take_u8(&fields);
    size_t count;
    const unsigned char *bytes = take_rest(&fields, &count);
    if (stream == STDERR_FILENO) buffer_print(stream, bytes, count);
  }
  return AGENT_GONE;
}

static const unsigned char LOST[] = "hybridgrid: " NODE_STOPPED "\n";

/* Tells a node of a build that it has not started. It finds the build by the build's environment. */
static bool send_running_build(struct call call, const char *tool, char **args, const struct run *run) {
  char **own = environ;
  call.tool = tool;
  call.args = args;
  environ = changed_environment(run->env);
  bool is_sent = send_build(&call);
  environ = own;
  return is_sent;
}

/* Compiles may have gone to a node that started in mid-build. */
static bool report_end_to_new_agent(const struct call *call, const struct run *run, int status, int64_t elapsed_ms) {
  disconnect_agent();
  discard_received();
  char *args[] = {text("%lld", (long long)elapsed_ms), WIFEXITED(status) ? text("%d", WEXITSTATUS(status)) : NULL, NULL};
  return connect_to_agent() && send_running_build(*call, ENDED_BUILD, args, run);
}

/* Has the connected node take a running build on. It answers as for a known build, and so numbers the run. */
static void report_start(const struct call *call, struct run *run, int64_t elapsed_ms) {
  char **args = joined_lists((char *[]){text("%lld", (long long)elapsed_ms), NULL}, call->args);
  struct run taken;
  bool is_sent = send_running_build(*call, STARTED_BUILD, args, run);
  if (is_sent && receive_next_step(&taken, LAUNCHER_SILENCE_MS) == NEXT_RUN) run->number = taken.number;
  else disconnect_agent();
  close_start_fifo();
  flush_prints();
}

static _Noreturn void supervise_build(const struct call *call, const struct run *run, int64_t begun_ms) {
  struct rusage usage = {0};
  start_build_spawner(run->env);
  int status = await_build(&usage);
  stop_build_spawner();
  /* The wait for uploads can be long, and no build is left to end. Signals that are pending were meant for the build. */
  forward_signals(ignore);
  wait_for(NULL, 0, 0);
  forward_signals(die_by_signal);
  struct run unused;
  bool is_reported =
      report_end(run->number, status, &usage) || report_end_to_new_agent(call, run, status, now_ms() - begun_ms);
  if (!is_reported || receive_next_step(&unused, LAUNCHER_SILENCE_MS) == AGENT_GONE) {
    discard_prints();
    if (!is_set_after("HG_QUIET", run->env)) buffer_print(STDERR_FILENO, LOST, sizeof LOST - 1);
  }
  flush_prints();
  exit_with_status(status);
}

/* The user does not wait for a node that is still starting. That learns of the build afterwards, for its history. */
static _Noreturn void end_without_node(const struct call *call, struct run *run, int64_t begun_ms) {
  struct rusage usage = {0};
  int status = await_build(&usage);
  const char *summary = early_summary(now_ms() - begun_ms);
  if (await_node_in_background()) {
    setenv("HG_QUIET", "1", 1); /* Some notices are given only once. */
    report_start(call, run, now_ms() - begun_ms);
    if (report_end(run->number, status, &usage)) receive_next_step(run, LAUNCHER_SILENCE_MS);
    _exit(0);
  }
  if (summary != NULL && !is_set_after("HG_QUIET", run->env)) write_all(STDERR_FILENO, summary, strlen(summary));
  exit_with_status(status);
}

void run_known_build(char **args) {
  char *package = getenv("HG_BUILD") != NULL || getenv(GUARD_VARIABLE) != NULL ? NULL : package_folder();
  if (package == NULL || !can_print()) return;
  struct call call = {.tool = "hgbuild", .compiler = text("%s/dist/hgbuild.js", package), .args = args};
  bool has_node = connect_to_agent();
  install_signal_handlers(close_start_fifo);
  /* Our messages must not end the build, or change its exit code, if nobody reads them. SIG_IGN would be inherited. */
  if (signal(SIGPIPE, SIG_IGN) != SIG_IGN) sigaction(SIGPIPE, &(struct sigaction){.sa_handler = ignore}, NULL);
  struct run run;
  bool known = has_node ? send_build(&call) && receive_next_step(&run, FIRST_ANSWER_MS) == NEXT_RUN : prepare_early_build(&call, &run);
  if (known && why_not_runnable(run.argv[0]) == 0) {
    flush_prints();
    int64_t begun_ms = now_ms();
    if (start(&run)) {
      forward_signals(forward);
      notify_of_suspension(hide_progress);
      if (!has_node && !await_node(build)) end_without_node(&call, &run, begun_ms);
      if (!has_node) report_start(&call, &run, now_ms() - begun_ms);
      supervise_build(&call, &run, begun_ms);
    }
  }
  close_start_fifo();
  discard_prints();
  disconnect_agent();
  restore_signals();
}
