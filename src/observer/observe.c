/*
 * `observe [-a NAME] LOG LIBRARY PROGRAM ARG...` runs PROGRAM, with LIBRARY preloaded unless that is empty, and with NAME
 * as its `argv[0]`. A separate process records what the program and its descendants ask of the system. If it cannot, the
 * program runs all the same. src/observer/observer-log.ts describes the log.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <unistd.h>

#include "../launcher/constants.h"
#include "supervisor.h"
#include "system-calls.h"

/*
 * A macro with trapped imports may start any program, such as a debugger or sudo, which must not be traced. A filter
 * cannot be removed, so the tracer then stops at every call instead.
 */
static bool is_filtered;

static const char *log_path;
static FILE *log_file;

static bool attach(pid_t program) {
  if (getenv(PLUGIN_TRAPS_VARIABLE) != NULL) omit_repeated_records();
  int fd = open(log_path, O_WRONLY | O_CREAT | O_EXCL, 0600); /* Other users can list the directory. */
  log_file = fd < 0 ? NULL : fdopen(fd, "w");
  return log_file != NULL && attach_to(program) && (is_filtered || ptrace(PTRACE_INTERRUPT, program, NULL, NULL) == 0);
}

static void write_log(pid_t program) { follow(program, log_file, is_filtered); }

static bool preload(const char *library) {
  char *others = getenv("LD_PRELOAD"), *all;
  if (asprintf(&all, "%s%s%s", others == NULL ? "" : others, others == NULL ? "" : ":", library) < 0) return false;
  return setenv("LD_PRELOAD", all, 1) == 0;
}

int main(int argc, char **argv) {
  char *name = argc > 2 && strcmp(argv[1], "-a") == 0 ? argv[2] : NULL;
  if (name != NULL) argc -= 2, argv += 2;
  if (argc < 4) return 2;
  is_filtered = getenv(TRAPS_VARIABLE) == NULL;
  log_path = argv[1];
  struct supervision supervision = {OWN_TRACER_NAME, attach, write_log, NULL, NULL, NULL};
  bool is_traced = CAN_OBSERVE && start_tracer(&supervision) && (!is_filtered || filter_calls());
  if (!is_traced || argv[2][0] == '\0' || !preload(argv[2])) {
    unsetenv(TRAPS_VARIABLE);
    unsetenv(PLUGIN_TRAPS_VARIABLE);
  }
  const char *program = argv[3];
  if (name != NULL) argv[3] = name;
  execv(program, argv + 3);
  perror(program);
  return 127;
}
