#include "saved-build.h"

#include <ctype.h>
#include <dirent.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent-socket.h"
#include "constants.h"
#include "crc32.h"
#include "records/file-digests.h"
#include "records/node-state.h"
#include "records/sha256.h"
#include "text.h"
#include "wire.h"

/* Mirrors `savedCall` in src/cli/build/saved-builds.ts. */
static void name_call(const struct call *call, const char *cwd, char name[DIGEST_HEX_BYTES]) {
  static const char *const VOLATILE[] = VOLATILE_VARIABLES;
  struct sha256 hash = begin_sha256();
  const char *head[] = {call->compiler, cwd, file_view(), text("%zu", list_length(call->args))};
  for (size_t i = 0; i < sizeof head / sizeof *head; i++) add_text(&hash, head[i]);
  for (char **arg = call->args; *arg != NULL; arg++) add_text(&hash, *arg);
  for (char **entry = sorted_list(environ); *entry != NULL; entry++)
    if (!is_listed_word(VOLATILE, *entry, strcspn(*entry, "="))) add_text(&hash, *entry);
  end_sha256_in_hex(&hash, name);
}

static char **take_texts(struct fields *fields) {
  struct bytes list = {0};
  for (struct fields texts = take_fields(fields); texts.at < texts.end && !texts.bad;)
    put(&list, &(const char *){take_text(&texts)}, sizeof(char *));
  put(&list, &(char *){NULL}, sizeof(char *));
  return (char **)(void *)list.at;
}

static bool are_unchanged(struct fields files) {
  while (files.at < files.end && !files.bad) {
    const char *path = take_text(&files);
    double saved[4], found[4] = {-1, -1, -1, -1};
    take_into(&files, saved, sizeof saved);
    struct stat file;
    if (stat(path, &file) == 0 || lstat(path, &file) == 0) {
      struct stamp stamp = stamp_of(&file);
      memcpy(found, (double[]){(double)stamp.ino, stamp.size, stamp.mtime_ms, stamp.ctime_ms}, sizeof found);
    }
    if (memcmp(saved, found, sizeof saved) != 0) return false;
  }
  return !files.bad;
}

/* Accepts all that `resemblesMarker` in src/execution/privacy/marker.ts does: one typing error spoils at most two of the words. */
static bool may_be_marker(const char *name) {
  char letters[256];
  size_t count = 0;
  for (; *name != '\0' && count < sizeof letters - 1; name++)
    if (isalpha((unsigned char)*name)) letters[count++] = (char)tolower((unsigned char)*name);
  letters[count] = '\0';
  int words = !!strstr(letters, "hybrid") + !!strstr(letters, "grid") + !!strstr(letters, "local") + !!strstr(letters, "only");
  bool has_end = strstr(letters, "local") || strstr(letters, "only") || strstr(letters, "locaolnly");
  return words >= 2 && has_end && count >= strlen("hybridgridlocalonly") - 1;
}

static bool may_have_marker(const char *folder) {
  DIR *listing = opendir(folder);
  bool is_found = access(text("%s/" MARKER_NAME, folder), F_OK) == 0;
  for (struct dirent *entry; listing != NULL && !is_found && (entry = readdir(listing)) != NULL;) is_found = may_be_marker(entry->d_name);
  if (listing != NULL) closedir(listing);
  return is_found;
}

/* A build in a local-only project gets a variable that says so. */
static bool may_be_local_only(const char *cwd) {
  char *folder = text("%s/", cwd);
  for (char *slash; (slash = strrchr(folder, '/')) != NULL; *slash = '\0') {
    slash[1] = '\0';
    if (may_have_marker(folder)) return true;
  }
  return false;
}

/* The command as typed, with `option` inserted at `at` unless that is empty. NULL if an index is out of range. */
static char **command_with(char **args, size_t command_at, size_t at, const char *option) {
  size_t count = list_length(args);
  if (command_at >= count || at > count - command_at) return NULL;
  if (*option == '\0') return args + command_at;
  struct bytes argv = {0};
  put(&argv, args + command_at, at * sizeof *args);
  put(&argv, &option, sizeof option);
  put(&argv, args + command_at + at, (count - command_at - at + 1) * sizeof *args);
  return (char **)(void *)argv.at;
}

static bool find_call(struct fields calls, const char *name, char **args, struct saved_build *saved) {
  while (calls.at < calls.end && !calls.bad) {
    bool is_ours = strcmp(take_text(&calls), name) == 0;
    saved->may_go_ahead = take_u8(&calls);
    uint32_t command_at = take_u32(&calls), option_at = take_u32(&calls);
    const char *option = take_text(&calls);
    saved->node_changes = take_texts(&calls);
    struct fields files = take_fields(&calls);
    if (!is_ours || calls.bad) continue;
    saved->argv = command_with(args, command_at, option_at, option);
    return saved->argv != NULL && are_unchanged(files);
  }
  return false;
}

bool find_saved_build(const struct call *call, struct saved_build *saved) {
  char name[DIGEST_HEX_BYTES], *cwd = getcwd(NULL, 0);
  accept_stopped_node(true);
  bool has_state = cwd != NULL && find_agent(open_node_state);
  accept_stopped_node(false);
  if (!has_state) return false;
  struct fields builds = read_saved_builds();
  uint32_t crc = take_u32(&builds);
  if (builds.bad || crc != crc32_of(0, builds.at, (size_t)(builds.end - builds.at))) return false;
  name_call(call, cwd, name);
  saved->node_log = take_text(&builds);
  while (builds.at < builds.end && !builds.bad) {
    struct fields calls = take_fields(&builds);
    saved->changes = take_texts(&builds);
    saved->node_argv = take_texts(&builds);
    char **in_use = take_texts(&builds);
    struct fields files = take_fields(&builds);
    if (builds.bad || saved->node_argv[0] == NULL || !find_call(calls, name, call->args, saved)) continue;
    for (; *in_use != NULL; in_use++) utimensat(AT_FDCWD, *in_use, NULL, 0);
    if (are_unchanged(files)) return !may_be_local_only(cwd);
  }
  return false;
}
