#include "process-state.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "constants.h"
#include "fatal.h"
#include "printable.h"
#include "text.h"

enum {
  SIGNAL_LAST = 64,
  /* Shells and make stay below this. On Linux, Node.js passes higher ones on by itself. */
  DESCRIPTOR_LAST = 255
};

static uintmax_t bit_of(int signal) { return (uintmax_t)1 << (signal - 1); }

void record_process_state(void) {
  struct rlimit files;
  sigset_t mask;
  if (getrlimit(RLIMIT_NOFILE, &files) < 0 || sigprocmask(SIG_BLOCK, NULL, &mask) < 0) return;
  uintmax_t ignored = 0, blocked = 0;
  for (int signal = 1; signal <= SIGNAL_LAST && signal < NSIG; signal++) {
    struct sigaction action;
    if (sigaction(signal, NULL, &action) == 0 && action.sa_handler == SIG_IGN) ignored |= bit_of(signal);
    if (sigismember(&mask, signal) == 1) blocked |= bit_of(signal);
  }
  char *state = text("%ju %ju %ju", (uintmax_t)files.rlim_cur, ignored, blocked);
  for (int fd = 0; fd <= DESCRIPTOR_LAST; fd++) {
    if (fcntl(fd, F_GETFD) == 0) state = text("%s %d", state, fd);
  }
  setenv(STATE_VARIABLE, state, 1);
}

static void restore(char *state) {
  struct rlimit files;
  getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = (rlim_t)strtoull(state, &state, 10);
  setrlimit(RLIMIT_NOFILE, &files);
  uintmax_t ignored = strtoull(state, &state, 10), blocked = strtoull(state, &state, 10);
  sigset_t mask;
  sigemptyset(&mask);
  for (int number = 1; number <= SIGNAL_LAST && number < NSIG; number++) {
    if (ignored & bit_of(number)) signal(number, SIG_IGN);
    if (blocked & bit_of(number)) sigaddset(&mask, number);
  }
  sigprocmask(SIG_SETMASK, &mask, NULL);
  /* Node.js opens /dev/null in place of a standard stream that is closed. */
  for (int fd = 0; fd <= STDERR_FILENO; fd++) {
    char *rest;
    if (strtol(state, &rest, 10) == fd && rest != state) state = rest;
    else close(fd);
  }
}

void exec_restored(char **command) {
  char *state = getenv(STATE_VARIABLE);
  if (state != NULL) restore(state);
  unsetenv(STATE_VARIABLE);
  execvp(command[0], command);
  int error = errno;
  dprintf(STDERR_FILENO, "hgbuild: %s: %s\n", printable(command[0]), error == ENOENT ? "not found" : strerror(error));
  _exit(error == ENOENT ? EXIT_NOT_FOUND : EXIT_NOT_RUNNABLE);
}

/* RFC 3629, section 4. */
static bool is_utf8(const unsigned char *at) {
  while (*at != '\0') {
    unsigned first = *at++;
    if (first < 0x80) continue;
    if (first < 0xc2 || first > 0xf4) return false;
    unsigned low = first == 0xe0 ? 0xa0 : first == 0xf0 ? 0x90 : 0x80, high = first == 0xed ? 0x9f : first == 0xf4 ? 0x8f : 0xbf;
    for (int rest = first < 0xe0 ? 1 : first < 0xf0 ? 2 : 3; rest > 0; rest--, at++, low = 0x80, high = 0xbf) {
      if (*at < low || *at > high) return false;
    }
  }
  return true;
}

bool all_utf8(char *const *strings) {
  while (*strings != NULL && is_utf8((const unsigned char *)*strings)) strings++;
  return *strings == NULL;
}
