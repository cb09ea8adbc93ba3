/*
 * Every path that a command has used, with what was there before the command changed it. Paths are resolved here, one name at a
 * time, so each entry has a real path, and the directories and symlinks on the way are entries too.
 */
#pragma once

#include "rules.h"
#include "states.h"

struct entry {
  const char *path;
  struct entry *parent, *next, *next_in_bucket;
  struct sighting before, now;
  /* It belongs to the kernel or to hybridgrid, so its contents are no input. */
  bool is_foreign;
  /* The command has read or examined what was there before, or has changed it without replacing it. */
  bool is_examined;
  /* It has opened or started that file itself. */
  bool is_read;
  /* The command has tried to create, change or remove it. */
  bool is_target;
  /* It has done so; it has done more than append; nothing of the old file is left. */
  bool is_modified, is_rewritten, is_replaced;
  /* The command has created, removed or renamed it, rather than writing into it. */
  bool is_recreated;
  /* The command has set its time, or has locked it. */
  bool is_touched, is_locked;
  /* Its name has the ID of one of the command's processes. */
  bool has_process_id;
  /* The time of a directory when the command last touched it, or added or removed a name. Otherwise 0. */
  struct timespec written;
  /* A compiler call has written it, and nobody has seen what was there before. */
  bool is_compiler_output;
  /* Its state as an examined input, once that is known. The states of its listing and attributes, if the command has read them. */
  const char *state, *listing, *attributes;
  struct stamp when_listed;
  /* Its contents before the command changed it, if it was a text. */
  const char *former_text;
  /* The size that it should have, while the command is appending to it. Otherwise negative. */
  off_t appended_size;
};

/* All entries, the latest first. */
struct entry *latest_entry(void);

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

/* Call this when the command has created, removed or renamed an entry. */
void note_recreated(struct entry *entry);

/* Finds the state of an examined entry while its file is still there. */
void save_state(struct entry *entry);
