/*
 * `observe LOG LIBRARY PROGRAM ARG...` runs PROGRAM, with LIBRARY preloaded unless that is empty. A separate process
 * records what the program and its descendants ask of the system. If it cannot, the program runs all the same.
 * src/observer/observer-log.ts describes the log.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/socket.h>
#include <unistd.h>

#include "import-traps.h"
#include "supervisor.h"
#include "system-calls.h"
#include "tracer.h"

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

static void trace(pid_t program, int channel, const char *path) {
  char byte;
  pid_t self = getpid();
  setsid(); /* Signals for the build must not stop or end it. */
  signal(SIGXFSZ, SIG_IGN);
  prctl(PR_SET_NAME, OWN_TRACER_NAME, 0, 0, 0);
  if (!close_all_but(channel) || send(channel, &self, sizeof self, MSG_NOSIGNAL) < 0 || read(channel, &byte, 1) != 1) return;
  FILE *log = fopen(path, "wx");
  if (log == NULL || !attach_to(program)) return;
  if (!is_filtered && ptrace(PTRACE_INTERRUPT, program, NULL, NULL) < 0) return;
  if (getenv(PLUGIN_TRAPS_VARIABLE) != NULL) omit_repeated_records();
  if (send(channel, "", 1, MSG_NOSIGNAL) == 1) follow(program, log, is_filtered);
}

static bool await_tracer(int channel) {
  char byte;
  pid_t tracer;
  if (read(channel, &tracer, sizeof tracer) != sizeof tracer) return false;
  prctl(PR_SET_PTRACER, tracer, 0, 0, 0); /* Yama otherwise lets only ancestors attach. */
  return send(channel, "", 1, MSG_NOSIGNAL) == 1 && read(channel, &byte, 1) == 1;
}

/* Returns only in the process that is to become the program, and says whether that is traced. */
static bool start_tracer(const char *path) {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) < 0) return false;
  pid_t program = fork_program();
  if (program <= 0) {
    close(ends[1]);
    return program == 0 && await_tracer(ends[0]);
  }
  close(ends[0]);
  pid_t tracer = fork();
  if (tracer == 0) {
    trace(program, ends[1], path);
    _exit(0);
  }
  close(ends[1]);
  supervise(program, tracer);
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
  if (!is_traced || argv[2][0] == '\0' || !preload(argv[2])) {
    unsetenv(TRAPS_VARIABLE);
    unsetenv(PLUGIN_TRAPS_VARIABLE);
  }
  execv(argv[3], argv + 3);
  perror(argv[3]);
  return 127;
}
