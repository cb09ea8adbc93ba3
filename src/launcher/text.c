#include "text.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "fatal.h"

char *text(const char *format, ...) {
  va_list arguments;
  va_start(arguments, format);
  int length = vsnprintf(NULL, 0, format, arguments);
  va_end(arguments);
  char *string = reallocate(NULL, (size_t)length + 1);
  va_start(arguments, format);
  vsnprintf(string, (size_t)length + 1, format, arguments);
  va_end(arguments);
  return string;
}

void *reallocate(void *old, size_t bytes) {
  void *fresh = realloc(old, bytes == 0 ? 1 : bytes);
  if (fresh == NULL) fatal(EXIT_NO_FALLBACK, NULL, "out of memory");
  return fresh;
}

char **joined_lists(char *const *first, char *const *second) {
  size_t before = list_length(first), after = list_length(second) + 1;
  char **joined = memcpy(reallocate(NULL, (before + after) * sizeof *joined), first, before * sizeof *joined);
  memcpy(joined + before, second, after * sizeof *joined);
  return joined;
}

int by_text(const void *one, const void *other) { return strcmp(*(char *const *)one, *(char *const *)other); }

char **sorted_list(char *const *list) {
  char **sorted = joined_lists(list, (char *[]){NULL});
  qsort(sorted, list_length(sorted), sizeof *sorted, by_text);
  return sorted;
}
