#include "paths.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../../../launcher/text.h"
#include "threads.h"
#include "verdict.h"

enum { BUCKETS = 2048, LINKS_MAX = 40 };
static struct entry *buckets[BUCKETS], *latest;
static size_t count;

struct entry *latest_entry(void) { return latest; }

static struct entry **bucket_of(const char *path) {
  uint32_t hash = 0;
  while (*path != '\0') hash = hash * 31 + (unsigned char)*path++;
  return &buckets[hash % BUCKETS];
}

static struct entry *find_entry(const char *path) {
  struct entry *entry = *bucket_of(path);
  while (entry != NULL && strcmp(entry->path, path) != 0) entry = entry->next_in_bucket;
  return entry;
}

bool is_ours(const char *path) {
  static const char *wrappers;
  if (wrappers == NULL && (wrappers = realpath(command.wrappers, NULL)) == NULL) wrappers = command.wrappers;
  return is_within(path, wrappers) || is_within(path, command.package);
}

static bool is_foreign(const char *path) {
  bool is_device = is_within(path, "/dev") && !is_within(path, "/dev/shm");
  return is_device || is_within(path, "/proc") || is_within(path, "/sys") || is_ours(path);
}

static bool has_process_id(const char *name) {
  for (char *end; *(name += strcspn(name, "123456789")) != '\0'; name = end)
    if (is_traced_thread((pid_t)strtol(name, &end, 10))) return true;
  return false;
}

static struct entry *entry_at(const char *path, struct entry *parent) {
  struct entry *entry = find_entry(path), **bucket = bucket_of(path);
  if (entry != NULL && entry->is_foreign && !has_type(&entry->now, S_IFDIR)) entry->now = look_at(path);
  if (entry != NULL) return entry;
  if (++count > COMMAND_PATHS_MAX) give_up("too-large", "");
  pid_t process;
  const char *rest = within_process(path, &process);
  if (rest != NULL && *rest == '\0' && !is_traced_thread(process)) give_up("outside-input", "another process");
  struct sighting seen = look_at(path);
  entry = reallocate(NULL, sizeof *entry);
  *entry = (struct entry){text("%s", path), parent, latest, *bucket, seen, seen, .is_foreign = is_foreign(path), .appended_size = -1};
  entry->has_process_id = seen.error == ENOENT && has_process_id(base_name(path));
  if (is_below_new_directory(entry)) entry->before = (struct sighting){.error = ENOENT, .link = ""};
  return latest = *bucket = entry;
}

bool is_below_new_directory(const struct entry *entry) {
  return entry->parent != NULL && !entry->parent->is_foreign && !has_type(&entry->parent->before, S_IFDIR);
}

static const char *below(const struct entry *directory) { return directory->parent == NULL ? "" : directory->path; }

static struct entry *child_of(pid_t thread, struct entry *directory, const char *name, size_t length) {
  char path[PATH_MAX];
  if (length == 1 && name[0] == '.') return directory;
  if (length == 2 && name[0] == '.' && name[1] == '.') return directory->parent == NULL ? directory : directory->parent;
  if (strlen(below(directory)) + 1 + length >= PATH_MAX) give_up("too-large", "");
  *(char *)mempcpy(stpcpy(stpcpy(path, below(directory)), "/"), name, length) = '\0';
  if (strcmp(path, "/proc/self") == 0 || strcmp(path, "/proc/thread-self") == 0) snprintf(path, sizeof path, "/proc/%d", thread);
  return entry_at(path, directory);
}

static struct entry *walk(pid_t thread, struct entry *at, const char *rest, enum last_link last, int *links) {
  if (*rest == '/') at = entry_at("/", NULL);
  while (at != NULL && *(rest += strspn(rest, "/")) != '\0') {
    if (!has_type(&at->now, S_IFDIR)) return NULL;
    struct entry *directory = at;
    size_t length = strcspn(rest, "/");
    at = child_of(thread, directory, rest, length);
    rest += length;
    if (!has_type(&at->now, S_IFLNK) || (*rest == '\0' && last == KEEP_LINK)) continue;
    /* As with /dev/stdout, it may lead to one of the command's streams. */
    if (at->is_foreign && strcmp(base_name(directory->path), "fd") == 0) note_fact("s");
    at = ++*links > LINKS_MAX ? NULL : walk(thread, directory, at->now.link, FOLLOW_LINK, links);
  }
  return at;
}

struct entry *resolve(pid_t thread, const char *path, enum last_link last) { return walk(thread, NULL, path, last, &(int){0}); }

void note_examined(struct entry *entry) {
  if (entry != NULL && !entry->is_modified) entry->is_examined = true;
}

void save_state(struct entry *entry) {
  if (!entry->is_examined || entry->state != NULL || entry->is_foreign) return;
  entry->state = state_of_path('f', entry->path, &entry->before);
  if (entry->state == NULL) give_up(entry->before.stat.st_size > COMMAND_HASHED_MAX_BYTES / 2 ? "too-large" : "changed", entry->path);
}

/* NULL for a binary file. A text that is too large is empty. */
static const char *text_of(const struct entry *entry) {
  size_t size = (size_t)entry->before.stat.st_size, wanted = size > COMMAND_EDITED_MAX_BYTES ? BUFSIZ : size;
  char *bytes = reallocate(NULL, wanted + 1);
  int fd = open(entry->path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  bool is_text = read(fd, bytes, wanted) == (ssize_t)wanted && memchr(bytes, '\0', wanted) == NULL;
  close(fd);
  bytes[wanted < size ? 0 : size] = '\0';
  for (char *at = bytes; is_text && *at != '\0'; at++)
    if (!isgraph((unsigned char)*at)) *at = ' ';
  if (!is_text) free(bytes);
  return is_text ? bytes : NULL;
}

void note_target(struct entry *entry) {
  if (entry == NULL || entry->is_foreign) return;
  if (!entry->is_modified && entry->is_examined && has_type(&entry->before, S_IFREG)) entry->former_text = text_of(entry);
  entry->is_target = true;
  save_state(entry);
  struct sighting seen = entry->is_modified && entry->appended_size < 0 ? entry->now : look_at(entry->path);
  if (entry->appended_size >= 0 && entry->appended_size != seen.stat.st_size) give_up("changed", entry->path);
  if (!entry->is_modified && (seen.error != entry->now.error || !is_same_inode(&seen.stat, &entry->now.stat))) give_up("changed", entry->path);
  /* Writing into it would change it under its other names too. */
  if (!entry->is_modified && has_type(&seen, S_IFREG) && seen.stat.st_nlink > 1) give_up("special-output", entry->path);
}

void note_modified(struct entry *entry) {
  if (entry == NULL) give_up("changed", ""); /* Somebody else has just created its directory. */
  if (entry->is_foreign) give_up("writes-elsewhere", entry->path);
  entry->is_modified = true;
  entry->now = look_at(entry->path);
}

void note_recreated(struct entry *entry) {
  note_modified(entry);
  entry->is_rewritten = entry->is_replaced = entry->is_recreated = true;
  entry->parent->written = look_at(entry->parent->path).stat.st_mtim;
  entry->appended_size = -1;
}

static bool is_modified_name(const char *directory, const char *name) {
  char path[2 * PATH_MAX];
  snprintf(path, sizeof path, "%s/%s", strcmp(directory, "/") == 0 ? "" : directory, name);
  const struct entry *entry = find_entry(path);
  return entry != NULL && entry->is_modified;
}

/* The state of a directory's listing, as it would be if the command had changed nothing. */
static const char *original_listing(const struct entry *directory) {
  struct bytes listing = list_directory(directory->path, is_modified_name);
  for (const struct entry *entry = latest; entry != NULL; entry = entry->next) {
    if (entry->parent != directory || !entry->is_modified) continue;
    if (entry->is_compiler_output) give_up("inner-call", entry->path);
    if (entry->before.error == 0) add_to_listing(&listing, base_name(entry->path), entry->before.stat.st_mode);
  }
  return state_of_listing(listing);
}

/* Other commands may add files to the directory later, as they could after a hit. But not between two looks. */
void note_listed(struct entry *entry) {
  if (entry == NULL || entry->is_foreign || !has_type(&entry->before, S_IFDIR) || !has_type(&entry->now, S_IFDIR)) return;
  /* A program lists a directory in several calls, and some list it again and again. */
  struct sighting seen = look_at(entry->path);
  if (entry->listing != NULL && has_stamp(&seen.stat, entry->when_listed)) return;
  entry->when_listed = stamp_of(&seen.stat);
  const char *listing = original_listing(entry);
  if (entry->listing != NULL && strcmp(entry->listing, listing) != 0) give_up("changed", entry->path);
  entry->listing = listing;
}
