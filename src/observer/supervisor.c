#define _GNU_SOURCE
#include "supervisor.h"

#include <dirent.h>
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

/* A process that is about to exit does so within this time, even on a busy machine. */
static const struct timespec GRACE = {.tv_sec = 1};

static const int AWAITED[] = {SIGCHLD, SIGINT, SIGTERM, SIGHUP, SIGQUIT};
static sigset_t awaited;
static bool hands_over_group;

/* Like `fork`, but the child is killed if its parent dies. */
static pid_t fork_program(void) {
  sigset_t mask;
  sigemptyset(&awaited);
  for (size_t i = 0; i < sizeof AWAITED / sizeof *AWAITED; i++) sigaddset(&awaited, AWAITED[i]);
  sigprocmask(SIG_BLOCK, &awaited, &mask);
  void (*on_child)(int) = signal(SIGCHLD, SIG_DFL); /* Ignoring it would discard the program's status. */
  pid_t program = fork();
  if (program >= 0 && hands_over_group) setpgid(program, 0); /* Both do, so that neither has to wait. */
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

static int reap_program(const struct supervision *supervision, pid_t program) {
  int status;
  while (waitpid(program, &status, WNOHANG) == 0) {
    siginfo_t received;
    int number = sigwaitinfo(&awaited, &received);
    if (number < 0 || number == SIGCHLD) continue;
    /* It usually went to the whole process group, and a second one would keep gcc from removing its temporary files. */
    if (supervision->is_for_program == NULL && reap_soon(program, &status)) break;
    if (hands_over_group) kill(-program, number);
    else if (supervision->is_for_program == NULL || supervision->is_for_program(&received)) kill(program, number);
  }
  return status;
}

static _Noreturn void supervise(const struct supervision *supervision, pid_t program, pid_t tracer) {
  int status = reap_program(supervision, program);
  if (tracer > 0) reap_soon(tracer, NULL);
  if (supervision->ended != NULL) supervision->ended();
  if (WIFEXITED(status)) _exit(WEXITSTATUS(status));
  sigset_t only;
  sigemptyset(&only);
  sigaddset(&only, WTERMSIG(status));
  if (!WCOREDUMP(status) || supervision->may_dump_core == NULL || !supervision->may_dump_core()) prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
  signal(WTERMSIG(status), SIG_DFL);
  sigprocmask(SIG_UNBLOCK, &only, NULL);
  raise(WTERMSIG(status));
  _exit(128 + WTERMSIG(status));
}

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

static void trace(const struct supervision *supervision, pid_t program, int channel) {
  char byte;
  pid_t self = getpid();
  setsid(); /* Signals for the build must not stop or end it. */
  signal(SIGXFSZ, SIG_IGN);
  prctl(PR_SET_NAME, supervision->name, 0, 0, 0);
  if (!close_all_but(channel) || send(channel, &self, sizeof self, MSG_NOSIGNAL) < 0 || read(channel, &byte, 1) != 1) return;
  if (supervision->attach(program) && send(channel, "", 1, MSG_NOSIGNAL) == 1) supervision->follow(program);
}

static bool await_tracer(int channel) {
  char byte;
  pid_t tracer;
  if (read(channel, &tracer, sizeof tracer) != sizeof tracer) return false;
  prctl(PR_SET_PTRACER, tracer, 0, 0, 0); /* Yama otherwise lets only ancestors attach. */
  return send(channel, "", 1, MSG_NOSIGNAL) == 1 && read(channel, &byte, 1) == 1;
}

bool start_tracer(const struct supervision *supervision) {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) < 0) return false;
  hands_over_group = supervision->is_for_program != NULL && getpgrp() == getpid();
  pid_t program = fork_program();
  if (program <= 0) {
    close(ends[1]);
    return program == 0 && await_tracer(ends[0]);
  }
  close(ends[0]);
  pid_t tracer = fork();
  if (tracer == 0) {
    trace(supervision, program, ends[1]);
    _exit(0);
  }
  close(ends[1]);
  supervise(supervision, program, tracer);
}
