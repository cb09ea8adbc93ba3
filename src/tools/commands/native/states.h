/* The state of an input, as a text that goes into a key. src/tools/commands/inputs.ts lists the kinds of inputs. */
#pragma once

#include "command.h"

#include "../../../launcher/records/file-digests.h"

/* What `lstat` and `readlink` have shown. */
struct sighting {
  /* 0 if there is something, ENOENT if there is nothing, or another error. */
  int error;
  struct stat stat;
  const char *link;
};

struct sighting look_at(const char *path);

/* Whether there is something of this type, such as S_IFDIR. */
bool has_type(const struct sighting *seen, mode_t type);

bool has_stamp(const struct stat *file, struct stamp stamp);

/* Whether there is a regular file with one name and the usual mode, so that overwriting it is as good as creating it. */
bool is_like_new_file(const struct sighting *seen);

/* The state of an input of the kind `p`, `r` or `f`. NULL if its file has changed since, or is too large. */
const char *state_of_path(char kind, const char *path, const struct sighting *seen);

/* A listing is a list of pointers to texts, each with a type and a name. */
void add_to_listing(struct bytes *listing, const char *name, mode_t mode);

/* Lists a directory, without the names for which `is_omitted` is true. That may be NULL. */
struct bytes list_directory(const char *path, bool (*is_omitted)(const char *directory, const char *name));

const char *state_of_listing(struct bytes listing);

/* The state of a path's extended attributes. Empty if it has none. */
const char *state_of_attributes(const char *path);

/* The present state of any input. NULL if it cannot be found. */
const char *state_of(const char *input);
