/* String and allocation helpers. The inline ones also serve the preload libraries, which may not allocate. */
#pragma once

#include "platform.h"

#include <string.h>

/* Formats a newly allocated string, like `asprintf`. */
char *text(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* These take NULL-terminated lists. A list that they return is new, but its strings are not copied. */
char **joined_lists(char *const *first, char *const *second);
char **sorted_list(char *const *list);

/* Compares two pointers to texts, for `qsort`. */
int by_text(const void *one, const void *other);

/* `realloc` that exits when memory runs out. */
void *reallocate(void *old, size_t bytes);

/* The last component of a path. */
static inline const char *base_name(const char *path) {
#ifdef _WIN32
  for (const char *at; (at = strpbrk(path, "\\:")) != NULL;) path = at + 1;
#endif
  const char *slash = strrchr(path, '/');
  return slash == NULL ? path : slash + 1;
}

static inline bool has_start(const char *string, const char *start) { return strncmp(string, start, strlen(start)) == 0; }

static inline size_t list_length(char *const *list) {
  size_t count = 0;
  while (list[count] != NULL) count++;
  return count;
}

/* Whether the first `length` bytes of `word` are one of the words. */
static inline bool is_listed_word(const char *const *words, const char *word, size_t length) {
  while (*words != NULL && (strlen(*words) != length || strncmp(*words, word, length) != 0)) words++;
  return *words != NULL;
}

/* What follows `NAME=` in an environment, which may be NULL. NULL if the variable is not set. */
static inline const char *value_in(char *const *env, const char *name) {
  for (; env != NULL && *env != NULL; env++)
    if (has_start(*env, name) && (*env)[strlen(name)] == '=') return *env + strlen(name) + 1;
  return NULL;
}
