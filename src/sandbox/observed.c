#include "observed.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../observer/system-calls.h"
#include "../observer/tracer.h"
#include "messages.h"

int continue_observed(void) {
  int attached[2];
  char byte;
  /* A process that has changed its user cannot be traced otherwise. */
  if (prctl(PR_SET_DUMPABLE, 1, 0, 0, 0) != 0 || pipe2(attached, O_CLOEXEC) != 0) return -1;
  pid_t compiler = fork();
  if (compiler < 0) return -1;
  if (compiler == 0) return read(attached[0], &byte, 1) == 1 && filter_calls() ? 0 : -1;

  /* This is the first process of the PID namespace, so its exit ends the others. */
  FILE *log = fopen(OBSERVER_LOG, "wx");
  if (!CAN_OBSERVE || log == NULL || !attach_to(compiler) || write(attached[1], "", 1) != 1) _exit(1);
  omit_repeated_records();
  int status = follow(compiler, log, true);
  _exit(WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
}
