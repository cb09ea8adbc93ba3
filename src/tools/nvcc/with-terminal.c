/*
 * with-terminal COLUMNS PROGRAM ARGS...
 *
 * Runs a program with a pseudo-terminal for its stderr, and copies what it prints there to our own. No option makes nvcc's
 * programs colour their messages in a pipe.
 */
#include "../../launcher/platform.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <termios.h>
#include <unistd.h>

/* Mirrored in messages.ts. */
enum { EXIT_NOT_CAPTURED = 125 };

/* The program's end of a terminal that passes all bytes unchanged, or -1. */
static int open_terminal(int master, unsigned short columns) {
  const char *name = grantpt(master) == 0 && unlockpt(master) == 0 ? ptsname(master) : NULL;
  int terminal = name == NULL ? -1 : open(name, O_RDWR | O_NOCTTY | O_CLOEXEC);
  struct termios modes;
  struct winsize window = {.ws_col = columns};
  if (terminal < 0 || tcgetattr(terminal, &modes) < 0) return -1;
  cfmakeraw(&modes);
  return tcsetattr(terminal, TCSANOW, &modes) < 0 || ioctl(terminal, TIOCSWINSZ, &window) < 0 ? -1 : terminal;
}

/* Reading fails with EIO once every process has closed the terminal. */
static bool copy_to_stderr(int master) {
  char bytes[4096];
  for (ssize_t count; (count = read(master, bytes, sizeof bytes)) != 0;) {
    if (count > 0) fwrite(bytes, 1, (size_t)count, stderr);
    else if (errno != EINTR) return errno == EIO && !ferror(stderr);
  }
  return !ferror(stderr);
}

int main(int argc, char **argv) {
  int master = argc < 3 ? -1 : posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC);
  int terminal = master < 0 ? -1 : open_terminal(master, (unsigned short)atoi(argv[1]));
  pid_t child = terminal < 0 ? -1 : fork();
  if (child < 0) return EXIT_NOT_CAPTURED;
  if (child == 0) {
    if (dup2(terminal, STDERR_FILENO) >= 0) execv(argv[2], argv + 2);
    _exit(EXIT_NOT_CAPTURED);
  }
  close(terminal);
  bool is_copied = copy_to_stderr(master);
  close(master);
  int status;
  if (waitpid(child, &status, 0) < 0 || !is_copied) return EXIT_NOT_CAPTURED;
  if (WIFEXITED(status)) return WEXITSTATUS(status);
  raise(WTERMSIG(status));
  return 128 + WTERMSIG(status);
}
