/* Finds a call's parts in the pack of its option set. Spec: src/repeats/packs/pack.ts and write-part.ts */
#pragma once

#include "../wire.h"

#include <sys/types.h>

/* What a record says about its call, even if it no longer holds. */
struct last_run {
  /* False if records cannot be used at all. */
  bool has_state;
  bool is_compile;
  /* 0 if it is unknown. */
  double cost_ms;
  /* NULL-terminated, or NULL if they are unknown. */
  char **outputs;
};

/* What a launcher needs to repeat a hit, and to report it. */
struct hit {
  const char *name;
  uint32_t id;
  const char *about;
  struct fields commands;
  /* For a part: what it depends on, apart from its set. */
  struct fields states, paths;
};

struct part_search {
  /* What the set's record has in the place of commands, and its summary. */
  struct fields set;
  const char *summary;
  char *const *args;
  /* If the set's record does not hold, no part does. They can still tell about the last run. */
  bool set_holds;
  /* What the latest part says about the call. */
  struct last_run last;
  /* The rest is filled in by `next_part`. */
  const char *pack;
  int fd;
  off_t parts_offset;
  unsigned char name[PART_NAME_BYTES];
  struct fields first_checks, positions, table, offsets, index;
};

/* The arguments without those that seem to name the source and the outputs. NULL unless they seem to compile one source. */
char **masked_arguments(char *const *args);

/* Checks the call's next part. False if there is none. `hit` is filled in unless there is a `failure`. */
bool next_part(struct part_search *search, struct hit *hit, enum record_failure *failure);
