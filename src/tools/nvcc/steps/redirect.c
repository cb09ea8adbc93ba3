/*
 * An LD_PRELOAD library for nvcc, which runs each of its steps through `system`. This puts the launcher in front of the
 * slow ones, so that they reach the node (step-redirection.ts). The shell still interprets the command.
 */
#include "../../../launcher/platform.h"

#include <dlfcn.h>
#include <errno.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../../../launcher/follow/follow.h"

#define LAUNCHER "HG_NVCC_LAUNCHER"
#define SCRIPT "HG_NVCC_SCRIPT"
static const char PREFIX[] = "\"$" LAUNCHER "\" " FOLLOWED_OPTION " \"$" SCRIPT "\" ";

/* Linux limits each argument of a program, and so the command of a shell, to 128 KiB. */
enum { COMMAND_MAX_BYTES = 128 * 1024 };

static int (*next_system)(const char *);

__attribute__((constructor)) static void begin(void) {
  next_system = (int (*)(const char *))dlsym(RTLD_NEXT, "system");
  /* A script that forwards to nvcc has to pass this library on. The node adds it only if there is no other. */
  if (strcmp(program_invocation_short_name, "nvcc") == 0) unsetenv("LD_PRELOAD");
}

static bool is_slow(const char *command) {
  static const char *const STARTS[] = {"\"$CICC_PATH/cicc\" ", "cicc ", "ptxas "};
  for (size_t i = 0; i < sizeof STARTS / sizeof *STARTS; i++) {
    if (strncmp(command, STARTS[i], strlen(STARTS[i])) == 0) return true;
  }
  return strstr(command, " -c -x c++ ") != NULL || strstr(command, " -c -x c ") != NULL;
}

static bool names_program(const char *variable) {
  const char *path = getenv(variable);
  return path != NULL && access(path, X_OK) == 0;
}

__attribute__((visibility("default"))) int system(const char *command) {
  if (command == NULL || !is_slow(command) || !names_program(LAUNCHER) || !names_program(SCRIPT)) return next_system(command);
  size_t size = sizeof PREFIX + strlen(command);
  char *redirected = size > COMMAND_MAX_BYTES ? NULL : malloc(size);
  if (redirected == NULL) return next_system(command);
  strcat(strcpy(redirected, PREFIX), command);
  int status = next_system(redirected);
  free(redirected);
  return status;
}
