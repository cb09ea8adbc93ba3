#include "hidden.h"

#include <string.h>
#include <unistd.h>

#include "table.h"

#define NAME "LD_PRELOAD="
/* Has the loader print a program's libraries instead of running it. */
#define LISTS_LIBRARIES "LD_TRACE_LOADED_OBJECTS="
enum { NAME_BYTES = sizeof NAME - 1 };

/* Finds this library in a list separated by spaces or colons, or returns NULL. */
static char *find_own(char *libraries) {
  size_t own = strlen(own_path());
  for (size_t length; *libraries != '\0'; libraries += length + (libraries[length] != '\0')) {
    length = strcspn(libraries, ": ");
    if (length == own && length > 0 && memcmp(libraries, own_path(), length) == 0) return libraries;
  }
  return NULL;
}

void hide_library(void) {
  char **variable = environ;
  while (variable != NULL && *variable != NULL && strncmp(*variable, NAME, NAME_BYTES) != 0) variable++;
  if (variable == NULL || *variable == NULL) return;
  char *libraries = *variable + NAME_BYTES;
  char *own = find_own(libraries);
  if (own == NULL) return;
  char *rest = own + strlen(own_path());
  if (own == libraries && *rest == '\0') {
    for (; *variable != NULL; variable++) variable[0] = variable[1];
    return;
  }
  /* Also remove one separator: the following one if the library came first. */
  if (own == libraries) rest++;
  else own--;
  memmove(own, rest, strlen(rest) + 1);
}

struct preload_size measure_preload_env(char *const *env) {
  static const struct preload_size NONE = {0, 0};
  size_t count = 0;
  char *libraries = NULL;
  for (; env != NULL && env[count] != NULL; count++) {
    if (count == VARIABLES_MAX) return NONE;
    if (strncmp(env[count], LISTS_LIBRARIES, sizeof LISTS_LIBRARIES - 1) == 0) return NONE;
    if (strncmp(env[count], NAME, NAME_BYTES) != 0) continue;
    if (libraries != NULL) return NONE; /* Set twice, so it is unclear which applies. */
    libraries = env[count] + NAME_BYTES;
  }
  if (libraries != NULL && find_own(libraries) != NULL) return NONE; /* Already listed. */
  size_t before = libraries == NULL ? 0 : strlen(libraries) + strlen(":");
  return (struct preload_size){count + 1 + (libraries == NULL), NAME_BYTES + before + strlen(own_path()) + 1};
}

void copy_preload_env(char *const *env, char *preload, char **copy) {
  char *end = NULL;
  for (; env != NULL && *env != NULL; env++) {
    bool is_preload = strncmp(*env, NAME, NAME_BYTES) == 0;
    if (is_preload) end = stpcpy(stpcpy(preload, *env), ":");
    *copy++ = is_preload ? preload : *env;
  }
  if (end == NULL) {
    end = stpcpy(preload, NAME);
    *copy++ = preload;
  }
  strcpy(end, own_path());
  *copy = NULL;
}
