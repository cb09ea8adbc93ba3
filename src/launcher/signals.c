#include "signals.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "descriptors.h"

static const int TERMINATING[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT};
enum { TERMINATING_COUNT = sizeof TERMINATING / sizeof *TERMINATING };

static bool installed;
static sigset_t inherited, blocked;
static struct sigaction inherited_child_action;
static int child_ended[2] = {-1, -1};

static void (*before_end)(void);

static void on_end(int signal) {
  before_end();
  die_by_signal(signal);
}

static void on_too_large(int signal) { (void)signal; }

static void on_child(int signal) {
  (void)signal;
  int error = errno;
  if (write(child_ended[1], "", 1) < 0) errno = error; /* A full pipe is already readable. */
}

/* Installs a handler unless the signal is ignored, as under nohup. */
static void install(int signal, const struct sigaction *action) {
  struct sigaction before;
  sigaction(signal, action, &before);
  if (before.sa_handler == SIG_IGN) sigaction(signal, &before, NULL);
}

void install_signal_handlers(void (*clean_up)(void)) {
  before_end = clean_up;
  sigemptyset(&blocked);
  sigaddset(&blocked, SIGCHLD);
  for (int i = 0; i < TERMINATING_COUNT; i++) sigaddset(&blocked, TERMINATING[i]);
  sigprocmask(SIG_BLOCK, &blocked, &inherited);
  installed = true;
  struct sigaction end = {.sa_handler = on_end, .sa_mask = blocked};
  for (int i = 0; i < TERMINATING_COUNT; i++) install(TERMINATING[i], &end);
  /* Exceeding `ulimit -f` should be a write error. A no-op handler is used because SIG_IGN would be inherited. */
  struct sigaction too_large = {.sa_handler = on_too_large};
  install(SIGXFSZ, &too_large);
}

void forward_signals(void (*to_build)(int)) {
  static const int USER_SIGNALS[] = {SIGUSR1, SIGUSR2}; /* The build defines their meaning. */
  struct sigaction pass = {.sa_handler = to_build, .sa_mask = blocked};
  for (int i = 0; i < TERMINATING_COUNT; i++) install(TERMINATING[i], &pass);
  for (size_t i = 0; i < sizeof USER_SIGNALS / sizeof *USER_SIGNALS; i++) install(USER_SIGNALS[i], &pass);
}

static void (*on_suspension)(int);

static void on_stop(int signal) {
  int error = errno;
  on_suspension(signal);
  struct sigaction default_action = {.sa_handler = SIG_DFL}, own;
  sigaction(signal, &default_action, &own);
  sigset_t only;
  sigemptyset(&only);
  sigaddset(&only, signal);
  raise(signal);
  sigprocmask(SIG_UNBLOCK, &only, NULL); /* Returns when we are resumed. */
  sigaction(signal, &own, NULL);
  on_suspension(SIGCONT);
  errno = error;
}

void notify_of_suspension(void (*notify)(int)) {
  if (on_suspension != NULL) return;
  on_suspension = notify;
  sigaddset(&blocked, SIGTSTP);
  block_signals();
  struct sigaction stop = {.sa_handler = on_stop, .sa_mask = blocked, .sa_flags = SA_RESTART};
  install(SIGTSTP, &stop);
}

bool in_foreground(void) {
  int terminal = open("/dev/tty", O_RDONLY | O_NOCTTY | O_CLOEXEC);
  if (terminal < 0) return false;
  bool is = tcgetpgrp(terminal) == getpgrp();
  close(terminal);
  return is;
}

/* Sleeps at once: neither spinning first nor a shorter time slice makes cache hits faster on a busy machine. */
int wait_for(struct pollfd *fds, nfds_t count, int timeout_ms) {
  unblock_signals();
  int ready = poll(fds, count, timeout_ms);
  int error = errno;
  block_signals();
  errno = error;
  return ready;
}

int child_ended_fd(void) {
  if (child_ended[0] >= 0) return child_ended[0];
  if (open_pipe(child_ended) < 0) return -1;
  fcntl(child_ended[0], F_SETFL, O_NONBLOCK);
  fcntl(child_ended[1], F_SETFL, O_NONBLOCK);
  struct sigaction action = {.sa_handler = on_child, .sa_flags = SA_RESTART | SA_NOCLDSTOP};
  sigaction(SIGCHLD, &action, &inherited_child_action);
  return child_ended[0];
}

void drain_child_ended(void) {
  char bytes[64];
  while (read(child_ended[0], bytes, sizeof bytes) > 0) continue;
}

const sigset_t *inherited_mask(void) { return &inherited; }

void unblock_signals(void) {
  sigset_t waiting = inherited;
  sigdelset(&waiting, SIGCHLD);
  sigprocmask(SIG_SETMASK, &waiting, NULL);
}

void block_signals(void) { sigprocmask(SIG_BLOCK, &blocked, NULL); }

void restore_signals(void) {
  if (!installed) return;
  struct sigaction default_action = {.sa_handler = SIG_DFL}, now;
  for (int i = 0; i < TERMINATING_COUNT; i++) {
    sigaction(TERMINATING[i], NULL, &now);
    if (now.sa_handler != SIG_IGN) sigaction(TERMINATING[i], &default_action, NULL);
  }
  if (child_ended[0] >= 0) sigaction(SIGCHLD, &inherited_child_action, NULL);
  sigprocmask(SIG_SETMASK, &inherited, NULL);
}

void die_by_signal(int signal) {
  struct sigaction default_action = {.sa_handler = SIG_DFL};
  sigaction(signal, &default_action, NULL);
  sigset_t only;
  sigemptyset(&only);
  sigaddset(&only, signal);
  sigprocmask(SIG_UNBLOCK, &only, NULL);
  raise(signal);
  _exit(128 + signal);
}
