/* The effects in a result's record. Spec: src/tools/commands/records.ts */
#ifndef HG_EFFECTS_H
#define HG_EFFECTS_H

#include "states.h"

struct effect {
  enum effect_kind kind;
  const char *path, *target;
  /* For `print`, the descriptor. */
  uint32_t mode;
  /* The place of the path's time among those that the run has left, from 1. 0 if the effect leaves the time alone. */
  uint32_t rank;
  off_t size;
  /* A list of `struct piece`. */
  struct bytes pieces;

  /* The rest is for undoing it. `former` has the contents of a file that it overwrites. */
  struct sighting before;
  const char *temporary, *backup;
  char *former;
  bool is_begun;
};

/* Reads all effects, and checks their files in the cache. NULL if anything is missing or damaged. */
struct effect *read_effects(struct fields record, size_t *count);

/* Writes an effect's bytes. What lies between the pieces of a whole file becomes a hole. */
bool write_pieces(int fd, const struct effect *effect);

#endif
