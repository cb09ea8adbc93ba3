#include "shell-changes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "children.h"
#include "text.h"

#define CHANGES_VARIABLE "HG_SHELL_CHANGES"

extern char **environ;

/* Keeps the hex encoding well below the size limit of one environment variable. */
enum { CHANGES_MAX_BYTES = 48 * 1024 };

/* Splits NUL-terminated strings into a NULL-terminated array. */
static char **split(char *bytes, size_t size) {
  char **list = reallocate(NULL, (size + 1) * sizeof *list), **next = list;
  for (size_t at = 0; at < size; at += strlen(bytes + at) + 1) *next++ = bytes + at;
  *next = NULL;
  return list;
}

static bool has_prefix(char *const *list, const char *prefix, size_t length) {
  while (*list != NULL && strncmp(*list, prefix, length) != 0) list++;
  return *list != NULL;
}

/* A change that does not fit is left out. */
static void print_change(const char *change, size_t length) {
  static size_t printed;
  if (printed + length >= CHANGES_MAX_BYTES) return;
  printed += length + 1;
  for (size_t at = 0; at < length; at++) printf("%02x", (unsigned char)change[at]);
  printf("00");
}

void print_shell_changes(const char *shell) {
  FILE *file = fopen(text("/proc/%s/environ", shell), "r");
  if (file == NULL) exit(EXIT_FAILURE);
  char *bytes = NULL;
  size_t size = 0;
  for (size_t got = 1; got > 0; size += got) {
    bytes = reallocate(bytes, size + BUFSIZ + 1);
    got = fread(bytes + size, 1, BUFSIZ, file);
  }
  if (ferror(file) || size == 0) exit(EXIT_FAILURE);
  bytes[size] = '\0';
  char **original = split(bytes, size);
  for (char **each = original; *each != NULL; each++) {
    if (!has_prefix(environ, *each, strlen(*each) + 1)) print_change(*each, strlen(*each));
  }
  for (char **each = environ; *each != NULL; each++) {
    size_t name = strcspn(*each, "=");
    if (!has_prefix(original, *each, name + 1)) print_change(*each, name);
  }
  exit(EXIT_SUCCESS);
}

void undo_shell_changes(const char *skipped) {
  const char *hex = getenv(CHANGES_VARIABLE);
  if (hex == NULL) return;
  size_t size = strspn(hex, "0123456789abcdef") / 2;
  char *bytes = reallocate(NULL, size + 1);
  for (size_t at = 0; at < size; at++) bytes[at] = (char)strtoul((char[]){hex[2 * at], hex[2 * at + 1], '\0'}, NULL, 16);
  bytes[size] = '\0';
  unsetenv(CHANGES_VARIABLE);
  char **changes = split(bytes, size), **next = changes;
  for (char **each = changes; *each != NULL; each++) {
    if (skipped == NULL || strncmp(*each, skipped, strlen(skipped)) != 0) *next++ = *each;
  }
  *next = NULL;
  environ = changed_environment(changes);
}
