/* String and allocation helpers. */
#ifndef HG_TEXT_H
#define HG_TEXT_H

#include "platform.h"

/* Formats a newly allocated string, like `asprintf`. */
char *text(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* These take NULL-terminated lists. A list that they return is new, but its strings are not copied. */
size_t list_length(char *const *list);
char **joined_lists(char *const *first, char *const *second);
char **sorted_list(char *const *list);

/* Compares two pointers to texts, for `qsort`. */
int by_text(const void *one, const void *other);

/* The last component of a path. */
const char *base_name(const char *path);

/* `realloc` that exits when memory runs out. */
void *reallocate(void *old, size_t bytes);

#endif
