/*
 * `observe LOG LIBRARY PROGRAM ARG...` becomes PROGRAM, with LIBRARY preloaded unless that is empty. A separate process
 * records what the program and its descendants ask of the system. If it cannot, the program runs all the same.
 * src/observer/observer-log.ts describes the log.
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

#include "import-traps.h"
#include "system-calls.h"

/*
 * A macro with trapped imports may start any program, such as a debugger or sudo, which must not be traced. A filter
 * cannot be removed, so the tracer then stops at every call instead.
 */
static bool is_filtered;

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
    bool is_call = event == PTRACE_EVENT_SECCOMP || signal == (SIGTRAP | 0x80);
    /* If `exec` fails, the macro's code goes on and needs the tracer for its traps. So it is released late if possible. */
    bool starts_program = is_call ? record_call(log, program, thread) : event == PTRACE_EVENT_EXEC;
    bool is_released = starts_program && !is_filtered && is_of_macro(program, thread);
    bool is_suspended = event == PTRACE_EVENT_STOP && signal != SIGTRAP;
    if (is_call || event != 0 || (signal == SIGSEGV && record_import(log, thread))) signal = 0;
    if (is_released) ptrace(PTRACE_DETACH, thread, NULL, NULL);
    else if (is_suspended) ptrace(PTRACE_LISTEN, thread, NULL, NULL);
    else ptrace(is_filtered ? PTRACE_CONT : PTRACE_SYSCALL, thread, NULL, (void *)(long)signal);
  }
}

static void trace(pid_t program, int channel, const char *path) {
  const long options = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK |
                       PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC;
  char byte;
  setsid(); /* Signals for the build must not stop or end it. */
  signal(SIGXFSZ, SIG_IGN);
  if (!close_all_but(channel) || read(channel, &byte, 1) != 1) return;
  FILE *log = fopen(path, "wx");
  if (log == NULL || ptrace(PTRACE_SEIZE, program, NULL, (void *)options) < 0) return;
  if (!is_filtered && ptrace(PTRACE_INTERRUPT, program, NULL, NULL) < 0) return;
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

static bool preload(const char *library) {
  char *others = getenv("LD_PRELOAD"), *all;
  if (asprintf(&all, "%s%s%s", others == NULL ? "" : others, others == NULL ? "" : ":", library) < 0) return false;
  return setenv("LD_PRELOAD", all, 1) == 0;
}

int main(int argc, char **argv) {
  if (argc < 4) return 2;
  is_filtered = getenv(TRAPS_VARIABLE) == NULL;
  bool is_traced = CAN_OBSERVE && start_tracer(argv[1]) && (!is_filtered || filter_calls());
  if (!is_traced || argv[2][0] == '\0' || !preload(argv[2])) unsetenv(TRAPS_VARIABLE);
  execv(argv[3], argv + 3);
  perror(argv[3]);
  return 127;
}
