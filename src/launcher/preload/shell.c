/*
 * `system` and `popen` start their shell inside libc, bypassing preload.c, so the command is rewritten to load this
 * library.
 */
#include "../platform.h"

#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "programs.h"
#include "table.h"

/* Linux's limit on the length of one argument. */
enum { COMMAND_MAX_BYTES = 128 * 1024 };

/* Returns a new command that runs `command` in a shell with this library loaded, or NULL if that is not possible. */
static char *in_loaded_shell(const char *command) {
  static const char BEFORE[] = "LD_PRELOAD=${LD_PRELOAD+$LD_PRELOAD:}", SHELL[] = " exec /bin/sh -c -- '", AFTER[] = "' sh";
  if (command == NULL || !can_intercept() || !route_of("/bin/sh").is_tool) return NULL;
  char *wrapped = malloc(sizeof BEFORE + strlen(own_path()) + sizeof SHELL + 4 * strlen(command) + sizeof AFTER);
  if (wrapped == NULL) return NULL;
  char *end = stpcpy(stpcpy(stpcpy(wrapped, BEFORE), own_path()), SHELL);
  for (; *command != '\0'; command++) {
    if (*command == '\'') end = stpcpy(end, "'\\''");
    else *end++ = *command;
  }
  if (stpcpy(end, AFTER) - wrapped < COMMAND_MAX_BYTES) return wrapped;
  free(wrapped);
  return NULL;
}

REPLACES int system(const char *command) {
  int (*next)(const char *) = (int (*)(const char *))dlsym(RTLD_NEXT, "system");
  char *loaded = in_loaded_shell(command);
  int status = next(loaded == NULL ? command : loaded);
  free(loaded);
  return status;
}

REPLACES FILE *popen(const char *command, const char *mode) {
  FILE *(*next)(const char *, const char *) = (FILE * (*)(const char *, const char *)) dlsym(RTLD_NEXT, "popen");
  char *loaded = in_loaded_shell(command);
  FILE *stream = next(loaded == NULL ? command : loaded, mode);
  free(loaded);
  return stream;
}
