#define _GNU_SOURCE
#include "supervisor.h"

#include <errno.h>
#include <signal.h>
#include <stdbool.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

/* A process that is about to exit does so within this time, even on a busy machine. */
static const struct timespec GRACE = {.tv_sec = 1};

static const int AWAITED[] = {SIGCHLD, SIGINT, SIGTERM, SIGHUP, SIGQUIT};
static sigset_t awaited;

pid_t fork_program(void) {
  sigset_t mask;
  sigemptyset(&awaited);
  for (size_t i = 0; i < sizeof AWAITED / sizeof *AWAITED; i++) sigaddset(&awaited, AWAITED[i]);
  sigprocmask(SIG_BLOCK, &awaited, &mask);
  void (*on_child)(int) = signal(SIGCHLD, SIG_DFL); /* Ignoring it would discard the program's status. */
  pid_t program = fork();
  if (program > 0) return program;
  if (program == 0) prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0);
  signal(SIGCHLD, on_child);
  sigprocmask(SIG_SETMASK, &mask, NULL);
  return program;
}

static bool reap_soon(pid_t child, int *status) {
  while (waitpid(child, status, WNOHANG) == 0) {
    if (sigtimedwait(&awaited, NULL, &GRACE) < 0 && errno == EAGAIN) return false;
  }
  return true;
}

static int reap_program(pid_t program) {
  int status;
  while (waitpid(program, &status, WNOHANG) == 0) {
    int number = sigwaitinfo(&awaited, NULL);
    if (number < 0 || number == SIGCHLD) continue;
    /* It usually went to the whole process group, and a second one would keep gcc from removing its temporary files. */
    if (reap_soon(program, &status)) break;
    kill(program, number);
  }
  return status;
}

void supervise(pid_t program, pid_t tracer) {
  int status = reap_program(program);
  if (tracer > 0) reap_soon(tracer, NULL);
  if (WIFEXITED(status)) _exit(WEXITSTATUS(status));
  sigset_t only;
  sigemptyset(&only);
  sigaddset(&only, WTERMSIG(status));
  prctl(PR_SET_DUMPABLE, 0, 0, 0, 0); /* Our core dump would replace the program's. */
  signal(WTERMSIG(status), SIG_DFL);
  sigprocmask(SIG_UNBLOCK, &only, NULL);
  raise(WTERMSIG(status));
  _exit(128 + WTERMSIG(status));
}
