#include "outcome.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "../../../launcher/monotonic.h"
#include "../../../launcher/process-state.h"
#include "../../../launcher/records/file-digests.h"
#include "../../../launcher/text.h"
#include "kernel-files.h"
#include "lookup.h"
#include "path-calls.h"
#include "reports.h"
#include "streams.h"
#include "verdict.h"

/* The lists of a report, each without its brackets. */
struct lists {
  struct bytes inputs, stamps, read, edited, temporary, effects;
  bool has_new_input, has_file;
  /* The path of an output that no hit could make, or NULL. */
  const char *special_output;
};

/* What is at an entry's path now. The path of one whose directory was replaced by a symlink leads elsewhere. */
static struct sighting final_sighting(const struct entry *entry) {
  for (const struct entry *above = entry->parent; above != NULL; above = above->parent)
    if (above->is_modified && !has_type(&above->now, S_IFDIR)) return (struct sighting){.error = ENOENT, .link = ""};
  return look_at(entry->path);
}

static void check_unchanged_by_others(const struct entry *entry, const struct sighting *after) {
  const struct sighting *expected = &entry->now;
  bool is_same = after->error == expected->error && is_same_inode(&after->stat, &expected->stat) && strcmp(after->link, expected->link) == 0;
  if (!entry->is_modified && has_type(after, S_IFREG)) is_same = is_same && has_stamp(&after->stat, stamp_of(&expected->stat));
  if (entry->appended_size >= 0) is_same = is_same && after->stat.st_size == entry->appended_size;
  if (!is_same) give_up("changed", entry->path);
}

static void add_input(struct lists *lists, char kind, const struct entry *entry, const char *state) {
  const char *input = text("%c%s", kind, entry->path);
  if (!is_covered(input, state)) lists->has_new_input = true;
  put_quoted(&lists->inputs, input);
  put_quoted(&lists->inputs, state);
}

static void add_stamp(struct bytes *json, const struct entry *entry) {
  struct stamp stamp = stamp_of(&entry->before.stat);
  put_u8(json, '{');
  put_member(json, "path", entry->path);
  put_plain(json, text("\"size\":%.0f,\"timesMs\":[%.0f,%.0f]},", stamp.size, stamp.mtime_ms, stamp.ctime_ms));
}

static void add_inputs(struct lists *lists, struct entry *entry, const struct sighting *after) {
  if (is_below_new_directory(entry)) return;
  bool was_absent = entry->is_compiler_output || entry->before.error == ENOENT;
  /* Its name may be a new one in each run. */
  if ((entry->is_target || entry->has_process_id) && was_absent && after->error == ENOENT) {
    put_quoted(&lists->temporary, entry->path);
    return;
  }
  bool is_examined = entry->is_examined && entry->before.error == 0 && !S_ISLNK(entry->before.stat.st_mode);
  if (is_examined) save_state(entry);
  if (entry->is_compiler_output) add_input(lists, 'r', entry, "yes");
  else if (is_examined) add_input(lists, 'f', entry, entry->state);
  else add_input(lists, 'p', entry, state_of_path('p', entry->path, &entry->before));
  if (entry->listing != NULL) add_input(lists, 'n', entry, entry->listing);
  if (entry->attributes != NULL && !was_absent) add_input(lists, 'x', entry, entry->attributes);
  if (is_examined && !was_absent && has_type(&entry->before, S_IFREG)) add_stamp(&lists->stamps, entry);
  if (!entry->is_read || !has_type(&entry->before, S_IFREG)) return;
  if (!entry->is_rewritten && entry->appended_size < 0) put_quoted(&lists->read, entry->path);
  else if (entry->former_text != NULL && *entry->former_text == '\0' && entry->before.stat.st_size > 0) give_up("too-large", entry->path);
  else if (entry->former_text != NULL) put_quoted(&lists->edited, entry->former_text);
}

static void put_range(struct bytes *json, off_t start, off_t end) {
  if (start < end) put_plain(json, text("{\"start\":%lld,\"end\":%lld},", (long long)start, (long long)end));
}

/* The parts of a file that are no holes. */
static void put_data_ranges(struct bytes *json, const char *path, const struct stat *file) {
  enum { BLOCK_BYTES = 512 };
  int fd = file->st_blocks * BLOCK_BYTES < file->st_size ? open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK) : -1;
  if (fd < 0) put_range(json, 0, file->st_size);
  if (fd < 0) return;
  for (off_t start, end = 0; (start = lseek(fd, end, SEEK_DATA)) >= 0 && (end = lseek(fd, start, SEEK_HOLE)) > start;) put_range(json, start, end);
  if (errno != ENXIO) give_up("special-output", path);
  close(fd);
}

static void add_effect(struct lists *lists, const char *kind, const struct entry *entry, const struct sighting *after) {
  struct bytes *json = &lists->effects, ranges = {0};
  bool is_appended = strcmp(kind, "append") == 0, is_whole = strcmp(kind, "file") == 0 || strcmp(kind, "overwrite") == 0;
  /* Other commands may have changed a directory since. */
  struct timespec time = has_type(after, S_IFDIR) && entry->written.tv_sec != 0 ? entry->written : after->stat.st_mtim;
  if (is_appended) put_range(&ranges, entry->before.stat.st_size, after->stat.st_size);
  if (is_whole) put_data_ranges(&ranges, entry->path, &after->stat);
  lists->has_file = lists->has_file || is_appended || is_whole;
  put_u8(json, '{');
  put_member(json, "kind", kind);
  put_member(json, "path", entry->path);
  put_member(json, "target", after->link);
  put_items(json, "ranges", &ranges, "[]");
  long long size = is_appended || is_whole ? after->stat.st_size : 0;
  long long written_ns = (time.tv_sec - command.first_file_time.tv_sec) * 1000000000LL + time.tv_nsec;
  put_plain(json, text("\"mode\":%u,\"size\":%lld,\"writtenNs\":%lld},", strcmp(kind, "touch") == 0 ? 0 : after->stat.st_mode & 07777, size, written_ns));
}

static bool has_attributes(const char *path) {
  char names[256];
  ssize_t length = llistxattr(path, names, sizeof names);
  if (length < 0) return errno == ERANGE;
  for (ssize_t at = 0; at < length; at += (ssize_t)strlen(names + at) + 1)
    if (strncmp(names + at, "user.", strlen("user.")) == 0 || strcmp(names + at, "security.capability") == 0) return true;
  return false;
}

/* A hit gives an output the owner, the group and the time that any new file gets. */
static bool is_special_output(const struct entry *entry, const struct stat *file) {
  double written_ms = stamp_of(file).mtime_ms, changed_ms = stamp_of(file).ctime_ms;
  bool has_own_time = !S_ISLNK(file->st_mode) && (written_ms > changed_ms || changed_ms - written_ms > wall_time_ms() - command.began_ms + TIMESTAMP_GRANULE_MS);
  has_own_time = has_own_time || is_chosen_time(file->st_mtim);
  bool has_usual_owner = file->st_uid == geteuid() && (file->st_gid == getegid() || file->st_gid == entry->parent->now.stat.st_gid);
  bool is_plain = S_ISDIR(file->st_mode) || ((S_ISREG(file->st_mode) || S_ISLNK(file->st_mode)) && file->st_nlink == 1);
  return has_own_time || !has_usual_owner || !is_plain || has_attributes(entry->path);
}

/* Within one tick of the file system's clock, only the contents show a write. */
static bool keeps_contents(const struct entry *entry, const struct sighting *after) {
  const struct stat *before = &entry->before.stat;
  if (entry->is_replaced || entry->is_touched || entry->before.error != 0 || !is_same_inode(before, &after->stat)) return false;
  if (!S_ISREG(before->st_mode)) return true;
  const char *state = state_of_path('f', entry->path, after);
  bool has_same_time = stamp_of(before).mtime_ms == stamp_of(&after->stat).mtime_ms;
  return has_same_time && state != NULL && strcmp(strchr(state, ' '), strchr(entry->state, ' ')) == 0;
}

static void add_effects(struct lists *lists, const struct entry *entry, const struct sighting *after) {
  bool existed = entry->before.error == 0 && !entry->is_compiler_output;
  bool was_directory = has_type(&entry->before, S_IFDIR), is_directory = has_type(after, S_IFDIR);
  if (existed && (after->error != 0 || was_directory != is_directory)) add_effect(lists, "remove", entry, after);
  if (after->error != 0) return;
  bool is_kept = (was_directory && is_directory) || keeps_contents(entry, after);
  bool has_same_owner = entry->before.stat.st_uid == after->stat.st_uid && entry->before.stat.st_gid == after->stat.st_gid;
  if (is_kept && (!has_same_owner || (!is_directory && after->stat.st_nlink > 1))) give_up("special-output", entry->path);
  if ((!is_kept || entry->is_touched) && is_special_output(entry, &after->stat)) lists->special_output = entry->path;
  if (!is_directory && !has_type(after, S_IFREG) && !has_type(after, S_IFLNK)) give_up("special-output", entry->path);
  if (is_directory && !is_kept) add_effect(lists, "directory", entry, after);
  if (is_kept ? entry->before.stat.st_mode != after->stat.st_mode : is_directory) add_effect(lists, "mode", entry, after);
  if (is_kept || is_directory) return;
  bool is_appended = entry->appended_size >= 0 && !entry->is_rewritten;
  bool is_in_place = !entry->is_recreated && has_type(&entry->before, S_IFREG);
  add_effect(lists, has_type(after, S_IFLNK) ? "symlink" : is_appended ? "append" : is_in_place ? "overwrite" : "file", entry, after);
}

void report_outcome(double cpu_ms, bool is_quick) {
  struct lists lists = {0};
  note_allocator_files();
  for (struct entry *entry = latest_entry(); entry != NULL; entry = entry->next) {
    bool is_of_kernel = entry->is_foreign && !is_ours(entry->path);
    if (is_of_kernel && is_kernel_input(entry->path)) add_input(&lists, 'p', entry, state_of_path('p', entry->path, &entry->before));
    if (entry->is_foreign) continue;
    struct sighting after = final_sighting(entry);
    check_unchanged_by_others(entry, &after);
    if (entry->is_locked && after.error == 0) give_up("side-effect", "a lock");
    add_inputs(&lists, entry, &after);
    if (entry->is_modified) add_effects(&lists, entry, &after);
    /* A directory may be the target of a rule. */
    bool is_newer = entry->is_replaced || entry->written.tv_sec != 0;
    if (is_newer && has_type(&entry->before, S_IFDIR) && has_type(&after, S_IFDIR)) add_effect(&lists, "touch", entry, &after);
  }
  if (!is_quick && lists.special_output != NULL) give_up("special-output", lists.special_output);
  if (is_quick && !lists.has_file) give_up("too-quick", "");
  if (!shows_calendar_use()) note_fact("d");
  struct bytes json = begin_query();
  put_texts(&json, "argv", command.argv);
  put_plain(&json, text("\"cpuMs\":%ld,\"beganMs\":%.0f,\"umask\":%u,", (long)cpu_ms, command.began_ms, command.umask));
  put_plain(&json, lists.has_new_input ? "\"isCovered\":false," : "\"isCovered\":true,");
  put_items(&json, "inputs", &lists.inputs, "[]");
  put_plain(&json, text("\"isQuick\":%s,\"isKnownAsQuick\":%s,", is_quick ? "true" : "false", command.is_quick ? "true" : "false"));
  put_plain(&json, lists.special_output != NULL ? "\"hasSpecialOutput\":true," : "\"hasSpecialOutput\":false,");
  put_items(&json, "stamps", &lists.stamps, "[]");
  put_items(&json, "read", &lists.read, "[]");
  put_items(&json, "edited", &lists.edited, "[]");
  put_items(&json, "temporary", &lists.temporary, "[]");
  put_items(&json, "effects", &lists.effects, "[]");
  put_facts(&json);
  put_prints(&json);
  if (json.length >= LAUNCHER_FRAME_MAX_BYTES) give_up("too-large", "");
  *make_room(&json, 1) = '\0';
  if (!all_utf8((char *[]){(char *)json.at, NULL})) give_up("unobservable", "a name that is not UTF-8");
  ask("command-ended", &json);
}
