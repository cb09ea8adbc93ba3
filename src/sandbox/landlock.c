#include "landlock.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "shown.h"
#include "template.h"

/* Declared here because the headers of the build machine may be older than the kernel. The same on every architecture. */
enum { CALL_CREATE_RULESET = 444, CALL_ADD_RULE = 445, CALL_RESTRICT_SELF = 446 };
enum { ASK_VERSION = 1, RULE_PATH_BENEATH = 1 };
enum { EXECUTE = 1 << 0, WRITE_FILE = 1 << 1, READ_FILE = 1 << 2, READ_FOLDER = 1 << 3, REFER = 1 << 13, TRUNCATE = 1 << 14 };
enum { RIGHTS_OF_VERSION_1 = REFER - 1, SCOPE_SIGNALS = 1 << 1 };

struct ruleset {
  uint64_t file_rights, network_rights, scopes;
};

struct __attribute__((packed)) path_rule {
  uint64_t rights;
  int32_t parent;
};

static int ruleset_file;

int landlock_version(void) {
  long version = syscall(CALL_CREATE_RULESET, NULL, 0, ASK_VERSION);
  return version < 0 ? 0 : (int)version;
}

/* Grants rights at and below `path`. A missing path needs no rule, and a symlink could lead to private files. */
static int allow(const char *path, uint64_t rights) {
  struct stat found;
  struct path_rule rule = {.rights = rights, .parent = open(path, O_PATH | O_NOFOLLOW | O_CLOEXEC)};
  if (rule.parent < 0) return 0;
  int failed = fstat(rule.parent, &found) != 0;
  if (!failed && !S_ISLNK(found.st_mode)) {
    if (!S_ISDIR(found.st_mode)) rule.rights &= ~(uint64_t)READ_FOLDER;
    failed = syscall(CALL_ADD_RULE, ruleset_file, RULE_PATH_BENEATH, &rule, 0) != 0;
  }
  close(rule.parent);
  return failed ? -1 : 0;
}

/*
 * Allows a path that the full sandbox shows, and the headers beside it. Those cannot be hidden here, and a compiler
 * gives up on a header that exists but cannot be read, such as gcc's implicit stdc-predef.h.
 */
static int allow_installed(const char *path) {
  char headers[PATH_MAX];
  snprintf(headers, sizeof headers, "%.*s/include", (int)(strrchr(path, '/') - path), path);
  return allow(path, EXECUTE | READ_FILE | READ_FOLDER) != 0 ? -1 : allow(headers, READ_FILE | READ_FOLDER);
}

int restrict_files(void) {
  int version = landlock_version();
  if (version == 0) return 0;
  struct ruleset ruleset = {
      .file_rights = RIGHTS_OF_VERSION_1 | (version >= 2 ? REFER : 0) | (version >= 3 ? TRUNCATE : 0),
      .scopes = version >= 6 ? SCOPE_SIGNALS : 0,
  };
  ruleset_file = (int)syscall(CALL_CREATE_RULESET, &ruleset, sizeof ruleset, 0);
  if (ruleset_file < 0 || allow(".", ruleset.file_rights & ~(uint64_t)EXECUTE) != 0) return -1;
  if (show_defaults("", allow_installed) != 0) return -1;
  for (char **path = requested; *path != NULL; path += 1)
    if (allow(*path, EXECUTE | READ_FILE | READ_FOLDER) != 0) return -1;
  for (const char *const *path = DEVICES; *path != NULL; path += 1)
    if (allow(*path, READ_FILE | WRITE_FILE) != 0) return -1;
  return (int)syscall(CALL_RESTRICT_SELF, ruleset_file, 0); /* The ruleset's descriptor is closed on exec. */
}
