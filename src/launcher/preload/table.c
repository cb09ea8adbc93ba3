#include "table.h"

#include <stddef.h>
#include <string.h>

#include "../constants.h"

/*
 * Layout: the marker, the library's path, key/value pairs, an empty string. Written by src/cli/wrappers/preload.ts.
 */

static const char table[TABLE_MAX_BYTES] = TABLE_MARK;

const char *own_path(void) {
  const char *patched = table;
  __asm__("" : "+r"(patched)); /* Prevents constant folding: the table is patched after linking. */
  return patched + sizeof TABLE_MARK - 1;
}

static const char *next_string(const char *string) { return string + strlen(string) + 1; }

const char *table_lookup(const char *program) {
  for (const char *at = next_string(own_path()); *at != '\0'; at = next_string(next_string(at))) {
    if (strcmp(at, program) == 0) return next_string(at);
  }
  return NULL;
}
