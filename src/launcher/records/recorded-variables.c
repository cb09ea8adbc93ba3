#include "recorded-variables.h"

#include <stdlib.h>
#include <string.h>

#include "../agent-socket.h"
#include "../text.h"
#include "node-state.h"
#include "sha256.h"

static bool ends_as_recorded(struct sha256 *hash, struct fields *variables, unsigned char digest[DIGEST_BYTES]) {
  unsigned char recorded[DIGEST_BYTES];
  take_into(variables, recorded, sizeof recorded);
  end_sha256(hash, digest);
  return memcmp(digest, recorded, sizeof recorded) == 0;
}

/* A variable as the node would get it in a hello. */
static const char *value_of(const char *name) {
  const char *width = strcmp(name, WIDTH_VARIABLE) == 0 ? terminal_width() : NULL;
  return width != NULL ? width + sizeof WIDTH_VARIABLE : getenv(name);
}

static void add_values(struct sha256 *hash, struct fields names) {
  while (names.at < names.end && !names.bad) {
    const char *value = value_of(take_text(&names));
    if (value != NULL) add_to_sha256(hash, "=", 1), add_to_sha256(hash, value, strlen(value));
    add_to_sha256(hash, "", 1);
  }
}

/* Adds the sorted environment, without the values of those in the sorted list `unread`. */
static void add_environment(struct sha256 *hash, struct fields unread) {
  char **sorted = sorted_list(environ);
  const char *next = take_text(&unread);
  for (char **entry = sorted; *entry != NULL; entry++) {
    while (*next != '\0' && strncmp(*entry, next, strlen(next)) > 0) next = take_text(&unread);
    bool is_unread = *next != '\0' && strncmp(*entry, next, strlen(next)) == 0;
    const char *counted = is_unread ? next : *entry;
    add_to_sha256(hash, counted, strlen(counted) + 1);
    if (is_unread) next = take_text(&unread);
  }
  free(sorted);
}

enum record_failure compare_variables(struct fields variables) {
  static const unsigned char BUILD_ID[] = "HG_BUILD=";
  unsigned char digest[DIGEST_BYTES], conclusion[DIGEST_BYTES];
  struct sha256 values = begin_sha256(), covered = begin_sha256();
  int wanted_flags = take_u8(&variables);
  if (stream_flags(wanted_flags) != take_u8(&variables)) return FAILURE_STREAMS;
  add_values(&values, take_fields(&variables));
  if (!ends_as_recorded(&values, &variables, digest)) return FAILURE_VARIABLES;
  take_into(&variables, conclusion, sizeof conclusion);
  add_to_sha256(&covered, conclusion, sizeof conclusion);
  struct sha256 whole = covered;
  add_environment(&covered, take_fields(&variables));
  bool is_same = ends_as_recorded(&covered, &variables, digest);
  if (!well_formed(&variables)) return FAILURE_VARIABLES;
  /* For another call, the node may have drawn the recorded conclusion from this environment. */
  if (is_same || is_marked(digest)) return FAILURE_NONE;
  add_environment(&whole, (struct fields){BUILD_ID, BUILD_ID + sizeof BUILD_ID, false});
  end_sha256(&whole, digest);
  return is_marked(digest) ? FAILURE_NONE : FAILURE_ENVIRONMENT;
}
