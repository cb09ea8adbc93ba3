/*
 * Every path that a command has used, with what was there before the command changed it. Paths are resolved here, one name at a
 * time, so each entry has a real path, and the directories and symlinks on the way are entries too.
 */
#ifndef HG_PATHS_H
#define HG_PATHS_H

#include "states.h"

struct entry {
  const char *path;
  struct entry *parent, *next, *next_in_bucket;
  struct sighting before, now;
  /* It belongs to the kernel or to hybridgrid, and is no input. */
  bool is_foreign;
  /* The command has read or examined what was there before, or has changed it without replacing it. */
  bool is_examined;
  /* It has opened or started that file itself. */
  bool is_read;
  /* The command has tried to create, change or remove it. */
  bool is_target;
  /* It has done so; it has done more than append; nothing of the old file is left. */
  bool is_modified, is_rewritten, is_replaced;
  /* The command has set its time. It has added a name to this directory, or removed one. */
  bool is_touched, has_new_names;
  /* A compiler call has written it, and nobody has seen what was there before. */
  bool is_compiler_output;
  /* Its state as an examined input, once that is known, and the state of its listing if the command has listed it. */
  const char *state, *listing;
  struct stamp when_listed;
  /* Its contents before the command changed it, if it was a text. */
  const char *former_text;
  /* The size that it should have, while the command is appending to it. Otherwise negative. */
  off_t appended_size;
};

/* All entries, the latest first. */
struct entry *latest_entry(void);

enum last_link { FOLLOW_LINK, KEEP_LINK };

/* The entry of an absolute path as a thread sees it. NULL if a directory on the way is missing. */
struct entry *resolve(pid_t thread, const char *path, enum last_link last);

/* Whether a real path leads to a compiler wrapper, or to another of our programs. */
bool is_ours(const char *path);

/* Whether its parent was no directory before, so that it cannot have existed. */
bool is_below_new_directory(const struct entry *entry);

/* These do nothing for NULL. */
void note_examined(struct entry *entry);
void note_listed(struct entry *entry);
/* Call the first before an attempt to change an entry, and the second after a successful one. */
void note_target(struct entry *entry);
void note_modified(struct entry *entry);

/* Finds the state of an examined entry while its file is still there. */
void save_state(struct entry *entry);

#endif
