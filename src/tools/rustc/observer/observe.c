/*
 * `observe LOG LIBRARY PROGRAM ARG...` becomes PROGRAM, with LIBRARY preloaded unless that is empty. A separate process
 * records what the program and its descendants ask of the system. If it cannot, the program runs all the same.
 * src/tools/rustc/observation.ts describes the log.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "system-calls.h"

/* The build waits for its pipes to close, and the tracer may outlive the program. */
static bool close_all_but(int kept) {
  DIR *all = opendir("/proc/self/fd");
  if (all == NULL) return false;
  for (struct dirent *entry; (entry = readdir(all)) != NULL;) {
    int fd = atoi(entry->d_name);
    if (entry->d_name[0] != '.' && fd != kept && fd != dirfd(all)) close(fd);
  }
  return closedir(all) == 0;
}

/* Stays until the last descendant has ended, because their filtered calls would fail without a tracer. */
static void follow(pid_t program, FILE *log) {
  for (;;) {
    int status;
    pid_t thread = waitpid(-1, &status, __WALL);
    if (thread < 0 && errno != EINTR) return;
    if (thread < 0 || !WIFSTOPPED(status)) continue;
    int event = status >> 16, signal = WSTOPSIG(status);
    if (event == PTRACE_EVENT_SECCOMP) record_call(log, program, thread);
    bool is_suspended = event == PTRACE_EVENT_STOP && signal != SIGTRAP;
    ptrace(is_suspended ? PTRACE_LISTEN : PTRACE_CONT, thread, NULL, (void *)(long)(event == 0 ? signal : 0));
  }
}

static void trace(pid_t program, int channel, const char *path) {
  const long options = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK;
  char byte;
  setsid(); /* Signals for the build must not stop or end it. */
  signal(SIGXFSZ, SIG_IGN);
  if (!close_all_but(channel) || read(channel, &byte, 1) != 1) return;
  FILE *log = fopen(path, "wx");
  if (log == NULL || ptrace(PTRACE_SEIZE, program, NULL, (void *)options) < 0) return;
  if (send(channel, "", 1, MSG_NOSIGNAL) == 1) follow(program, log);
}

static bool start_tracer(const char *path) {
  int ends[2];
  char byte;
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) < 0) return false;
  pid_t program = getpid(), tracer = fork();
  if (tracer == 0) {
    trace(program, ends[1], path);
    _exit(0);
  }
  close(ends[1]);
  if (tracer < 0) return false;
  prctl(PR_SET_PTRACER, tracer, 0, 0, 0); /* Yama otherwise lets only ancestors attach. */
  return send(ends[0], "", 1, MSG_NOSIGNAL) == 1 && read(ends[0], &byte, 1) == 1;
}

int main(int argc, char **argv) {
  if (argc < 4) return 2;
  if (start_tracer(argv[1]) && filter_calls() && argv[2][0] != '\0') setenv("LD_PRELOAD", argv[2], 1);
  execv(argv[3], argv + 3);
  perror(argv[3]);
  return 127;
}
