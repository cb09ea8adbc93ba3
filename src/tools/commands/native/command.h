/* The command that this process stands for. Spec: docs/development/commands.md */
#pragma once

#include "../../../launcher/platform.h"

#include <sys/stat.h>
#include <sys/types.h>

#include "../../../launcher/constants.h"
#include "../../../launcher/records/sha256.h"
#include "../../../launcher/wire.h"
#include "command-constants.h"

/* A SHA-256 in hexadecimal. */
struct key {
  char hex[2 * DIGEST_BYTES + 1];
};

extern struct command {
  const char *program;
  char **argv;
  /* Without symlinks. */
  const char *cwd;
  /* The directory of the compiler wrappers, and that of our own programs. */
  const char *wrappers, *package;
  /* The working directories of make and ninja, from the innermost outwards. Ends with NULL. */
  char **build_directories;
  /* Covers all that is known before it runs. */
  struct key name;
  /* Where its lookup has ended. That is its name unless a list of inputs is known. */
  struct key looked;
  /* The keys of the lists that have led there. Ends with NULL. */
  char *lists[COMMAND_RECORDS_MAX + 1];
  /* Whether it has a record of the kind `paused`, or `quick`. */
  bool is_paused, is_quick;
  mode_t umask;
  double began_ms;
  /* No file that it writes has an earlier time. */
  struct timespec first_file_time;
} command;

struct key in_hex(const unsigned char *digest);
struct key end_key(struct sha256 *hash);

bool is_same_inode(const struct stat *one, const struct stat *other);

/* Whether `path` is `directory` or lies below it. */
bool is_within(const char *path, const char *directory);

/* Whether a text matches one of these shell patterns, which end with NULL. */
bool matches_any(const char *text, const char *const *patterns);

/* Whether a variable's value is just the path of a compiler wrapper or of the preload library. */
bool is_wrapper_path(const char *value);

/* Whether a variable describes the terminal, the login or the CI job. */
bool is_of_session(const char *name);

/* Sets `command.name`. */
void name_command(void);

/* Why make or ninja has started the command. */
enum origin {
  RULE,
  TEST_OR_INSTALL,
  /* make's `$(shell …)`. */
  SHELL_FUNCTION,
  /* A compile outside make and ninja. */
  NO_RULE
};

/* Also sets `command.build_directories`. */
enum origin find_origin(void);

/* A process's arguments (`cmdline`) or variables (`environ`), each of which ends with a NUL. */
struct fields strings_of(pid_t process, const char *file);
