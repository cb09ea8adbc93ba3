#include "wrapper-path.h"

#include <string.h>

#include "../scratch.h"
#include "table.h"

static size_t append(char *out, size_t at, const char *bytes, size_t count) {
  if (out != NULL) memcpy(out + at, bytes, count);
  return at + count;
}

/* In the table, a leading colon distinguishes directories from programs. */
static const char *wrappers_of(const char *entry, size_t length) {
  SCRATCH(char, key, length + 2);
  key[0] = ':';
  *(char *)mempcpy(key + 1, entry, length) = '\0';
  return table_lookup(key);
}

size_t add_wrappers(const char *variable, char *out) {
  const char *entry = strchr(variable, '=') + 1;
  size_t size = append(out, 0, variable, (size_t)(entry - variable));
  for (;;) {
    size_t length = strcspn(entry, ":");
    const char *wrappers = wrappers_of(entry, length);
    if (wrappers != NULL && strstr(variable, wrappers) == NULL)
      size = append(out, append(out, size, wrappers, strlen(wrappers)), ":", 1);
    size = append(out, size, entry, length + 1);
    if (entry[length] == '\0') return size;
    entry += length + 1;
  }
}
