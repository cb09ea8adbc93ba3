/* Variables that switch something on or off. Mirrors src/base/data/switches.ts. */
#pragma once

#include "platform.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* Whether a variable's value, which may be NULL, means off. */
static inline bool is_off(const char *value) {
  static const char *const SPELLINGS[] = {"off", "false", "no", "0"};
  static const char SPACE[] = " \t\r\n";
  if (value == NULL) return false;
  value += strspn(value, SPACE);
  for (size_t i = 0; i < sizeof SPELLINGS / sizeof *SPELLINGS; i++) {
    const char *word = SPELLINGS[i], *rest = value;
    while (*word != '\0' && tolower((unsigned char)*rest) == *word) word++, rest++;
    if (*word == '\0' && rest[strspn(rest, SPACE)] == '\0') return true;
  }
  return false;
}

/* Whether a variable switches something on. */
static inline bool is_on(const char *variable) {
  const char *value = getenv(variable);
  return value != NULL && *value != '\0' && !is_off(value);
}
