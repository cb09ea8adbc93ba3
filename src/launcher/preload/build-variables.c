#include "build-variables.h"

#include <limits.h>
#include <stdbool.h>
#include <string.h>
#include <unistd.h>

#include "../constants.h"
#include "../text.h"
#include "hidden.h"

#define HIDDEN "HG_HIDDEN_"
enum { HIDDEN_BYTES = sizeof HIDDEN - 1, SAVED_MAX_BYTES = 6 * PATH_MAX };

static const char *const NAMES[] = BUILD_VARIABLES;
enum { NAME_COUNT = sizeof NAMES / sizeof *NAMES - 1 };

/* Each is `HG_HIDDEN_NAME=value`. They are copies, because a program that sets its title overwrites the originals. */
static char *saved[NAME_COUNT];
static char storage[SAVED_MAX_BYTES];

void save_build_variables(void) {
  if (environ == NULL) return;
  char **kept = environ, *end = storage;
  bool fits = true;
  for (char **variable = environ; *variable != NULL; variable++) {
    bool is_hidden = strncmp(*variable, HIDDEN, HIDDEN_BYTES) == 0;
    const char *plain = is_hidden ? *variable + HIDDEN_BYTES : *variable;
    if (!is_hidden) *kept++ = *variable;
    if (strncmp(plain, "HG_", strlen("HG_")) != 0) continue;
    for (size_t i = 0; i < NAME_COUNT; i++) {
      if (saved[i] != NULL || value_in((char *[]){(char *)plain, NULL}, NAMES[i]) == NULL) continue;
      fits = fits && HIDDEN_BYTES + strlen(plain) < (size_t)(storage + sizeof storage - end);
      if (!fits) break;
      saved[i] = end;
      end = stpcpy(stpcpy(end, HIDDEN), plain) + 1;
    }
  }
  *kept = NULL;
  if (!fits) memset(saved, 0, sizeof saved); /* A part of them might lack HG_REMOTE=off. */
}

size_t add_build_variables(char *const *env, enum recipient recipient, char **copy) {
  if (value_in(env, "HG_BUILD") != NULL) return 0;
  size_t count = 0;
  for (; env != NULL && env[count] != NULL; count++) {
    if (count == VARIABLES_MAX) return 0;
    if (copy != NULL) copy[count] = env[count];
  }
  size_t given = count;
  for (size_t i = 0; i < NAME_COUNT; i++) {
    if (saved[i] == NULL || value_in(env, NAMES[i]) != NULL) continue;
    if (copy != NULL) copy[count] = recipient == FOR_TOOL ? saved[i] : saved[i] + HIDDEN_BYTES;
    count++;
  }
  if (count > given && recipient == FOR_WRAPPER && value_in(env, RESTORED_VARIABLE) == NULL) {
    if (copy != NULL) copy[count] = (char *)RESTORED_VARIABLE "=1";
    count++;
  }
  if (copy != NULL) copy[count] = NULL;
  return count == given ? 0 : count + 1;
}
