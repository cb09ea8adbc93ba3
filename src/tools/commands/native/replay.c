#include "replay.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#include "../../../launcher/crc32.h"
#include "../../../launcher/descriptors.h"
#include "../../../launcher/text.h"
#include "reports.h"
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

static struct effect *effects;
static size_t count;

struct piece {
  off_t position;
  struct fields bytes;
};

static off_t take_size(struct fields *record) {
  double size;
  take_into(record, &size, sizeof size);
  return (off_t)size;
}

static bool map_blob(const char *path, struct fields *record, struct fields *contents) {
  struct stat file;
  uint32_t size = take_u32(record), crc = take_u32(record), skipped = take_u32(record);
  int fd = open(path, O_RDONLY | O_CLOEXEC);
  bool has_size = fstat(fd, &file) == 0 && file.st_size == size && skipped <= size;
  const unsigned char *bytes = has_size ? mmap(NULL, size, PROT_READ, MAP_PRIVATE | MAP_POPULATE, fd, 0) : MAP_FAILED;
  close(fd);
  if (bytes == MAP_FAILED) return false;
  *contents = (struct fields){bytes + skipped, bytes + size, false};
  return crc32_of(0, bytes, size) == crc;
}

static bool read_effect(struct fields *record, struct effect *effect) {
  *effect = (struct effect){.kind = take_u8(record)};
  effect->path = take_text(record);
  effect->target = take_text(record);
  effect->mode = take_u32(record);
  effect->rank = take_u32(record);
  effect->size = take_size(record);
  struct fields pieces = take_fields(record);
  while (pieces.at < pieces.end && !pieces.bad) {
    struct piece piece = {.position = take_size(&pieces)};
    piece.bytes = take_fields(&pieces);
    const char *blob = take_text(&pieces);
    if (*blob != '\0' && !map_blob(blob, &pieces, &piece.bytes)) return false;
    put(&effect->pieces, &piece, sizeof piece);
  }
  return !record->bad && !pieces.bad;
}

/* Reads all effects, and checks their files in the cache. False if anything is missing or damaged. */
static bool read_effects(struct fields record) {
  struct bytes list = {0};
  for (struct effect effect; record.at < record.end; put(&list, &effect, sizeof effect))
    if (!read_effect(&record, &effect)) return false;
  effects = (struct effect *)(void *)list.at;
  count = list.length / sizeof *effects;
  return !record.bad && count > 0;
}

/* Writes an effect's bytes. What lies between the pieces of a whole file becomes a hole. */
static bool write_pieces(int fd, const struct effect *effect) {
  const struct piece *pieces = (const void *)effect->pieces.at;
  bool is_whole = effect->kind == EFFECT_FILE || effect->kind == EFFECT_OVERWRITE;
  off_t end = 0;
  for (size_t i = 0; i < effect->pieces.length / sizeof *pieces; i++) {
    size_t size = (size_t)(pieces[i].bytes.end - pieces[i].bytes.at);
    if (is_whole && pieces[i].position != end && lseek(fd, pieces[i].position, SEEK_SET) < 0) return false;
    if (!write_all(fd, pieces[i].bytes.at, size)) return false;
    end = pieces[i].position + (off_t)size;
  }
  return !is_whole || end == effect->size || ftruncate(fd, effect->size) == 0;
}

/* Until the last effect is done, each can be undone. After any failure, the command can thus run as if nothing had happened. */

static bool is_removed(const char *path) {
  for (size_t i = 0; i < count && effects[i].kind == EFFECT_REMOVE; i++)
    if (strcmp(effects[i].path, path) == 0) return true;
  return false;
}

/* A new name in the nearest directory above a path that is there before and after the effects. */
static const char *temporary_name(const char *path) {
  static unsigned number;
  char *directory = text("%s", path);
  struct sighting seen;
  do seen = look_at(directory = dirname(directory));
  while ((!has_type(&seen, S_IFDIR) || is_removed(directory)) && directory[1] != '\0');
  return text("%s/.hg-%ld-%u.tmp", directory, (long)getpid(), number++);
}

static bool write_file(int fd, const struct effect *effect) {
  bool is_written = fd >= 0 && write_pieces(fd, effect);
  return close(fd) == 0 && is_written;
}

static bool save_contents(struct effect *effect) {
  size_t size = (size_t)effect->before.stat.st_size;
  int fd = open(effect->path, O_RDONLY | O_CLOEXEC);
  effect->former = malloc(size + 1);
  bool is_read = effect->former != NULL && read(fd, effect->former, size) == (ssize_t)size;
  close(fd);
  return is_read;
}

static bool prepare(struct effect *effect) {
  if (effect->kind == EFFECT_PRINT || effect->kind == EFFECT_TOUCH) return true;
  const struct sighting *seen = &effect->before;
  effect->before = look_at(effect->path);
  /* The command might have changed the file under its other names too, or have kept its owner. */
  if (seen->error == 0 && (seen->stat.st_uid != geteuid() || (S_ISREG(seen->stat.st_mode) && seen->stat.st_nlink > 1))) return false;
  bool is_writable = has_type(seen, S_IFREG) && access(effect->path, W_OK) == 0;
  if (effect->kind == EFFECT_OVERWRITE) return is_writable && save_contents(effect);
  if (effect->kind == EFFECT_APPEND) return is_writable || seen->error == ENOENT;
  if (effect->kind != EFFECT_FILE && effect->kind != EFFECT_SYMLINK) return true;
  const char *name = temporary_name(effect->path);
  int fd = effect->kind == EFFECT_FILE ? open(name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600) : symlink(effect->target, name);
  if (fd < 0) return false;
  effect->temporary = name;
  return effect->kind == EFFECT_SYMLINK || (write_file(fd, effect) && chmod(name, effect->mode) == 0);
}

/* Keeps what is at the path under another name. With a second link, other programs never find the path empty. */
static bool set_aside(struct effect *effect) {
  if (look_at(effect->path).error == ENOENT) return true;
  const char *name = temporary_name(effect->path);
  bool is_linked = effect->kind != EFFECT_REMOVE && linkat(AT_FDCWD, effect->path, AT_FDCWD, name, 0) == 0;
  if (!is_linked && (has_type(&effect->before, S_IFDIR) || rename(effect->path, name) < 0)) return false;
  effect->backup = name;
  return true;
}

static bool write_in_place(struct effect *effect, int flags) {
  int fd = open(effect->path, O_WRONLY | O_NOFOLLOW | O_CLOEXEC | flags, 0600);
  effect->is_begun = fd >= 0;
  return write_file(fd, effect) && chmod(effect->path, effect->mode) == 0;
}

static bool carry_out(struct effect *effect) {
  const char *path = effect->path;
  switch (effect->kind) {
    case EFFECT_REMOVE: return has_type(&effect->before, S_IFDIR) ? (effect->is_begun = rmdir(path) == 0) : set_aside(effect);
    /* A command that runs at the same time may create it too. */
    case EFFECT_DIRECTORY: return (effect->is_begun = mkdir(path, 0777) == 0) || errno == EEXIST;
    case EFFECT_FILE:
    case EFFECT_SYMLINK: return effect->is_begun = set_aside(effect) && rename(effect->temporary, path) == 0;
    case EFFECT_OVERWRITE: return write_in_place(effect, O_TRUNC);
    case EFFECT_APPEND: return write_in_place(effect, O_APPEND | O_CREAT);
    /* A directory has to stay writable while it may hold backups. */
    case EFFECT_MODE: return effect->is_begun = chmod(path, effect->mode | (has_type(&effect->before, S_IFDIR) ? S_IRWXU : 0)) == 0;
    case EFFECT_TOUCH: return utimensat(AT_FDCWD, path, NULL, 0) == 0;
    case EFFECT_PRINT: return write_pieces((int)effect->mode, effect);
    default: return false;
  }
}

static void restore_file(const struct effect *effect) {
  const struct stat *before = &effect->before.stat;
  int fd = open(effect->path, O_WRONLY | O_CLOEXEC);
  bool has_size = ftruncate(fd, before->st_size) == 0;
  if (has_size && (effect->former == NULL || write(fd, effect->former, (size_t)before->st_size) == before->st_size))
    futimens(fd, (struct timespec[]){before->st_atim, before->st_mtim});
  close(fd);
}

static void undo(const struct effect *effect) {
  enum effect_kind kind = effect->kind;
  bool is_in_place = kind == EFFECT_OVERWRITE || kind == EFFECT_APPEND, existed = effect->before.error == 0;
  if (effect->backup != NULL && rename(effect->backup, effect->path) == 0) unlink(effect->backup);
  if (effect->backup != NULL || !effect->is_begun) return;
  if (kind == EFFECT_REMOVE) mkdir(effect->path, 0700);
  else if (is_in_place && existed) restore_file(effect);
  else if (kind != EFFECT_MODE) remove(effect->path);
  if (kind == EFFECT_MODE && !existed) chmod(effect->path, S_IRWXU);
  else if (existed && (is_in_place || kind == EFFECT_REMOVE || kind == EFFECT_MODE)) chmod(effect->path, effect->before.stat.st_mode & 07777);
}

static const int64_t SECOND_NS = 1000000000, STEP_NS = 100;
/* The clock of files may advance only a hundred times a second. */
enum { WAIT_NS = 250000, WAITS_MAX = 48 };

/* Negative if the path cannot be touched. */
static int64_t touch(const char *path) {
  struct stat file;
  if (utimensat(AT_FDCWD, path, NULL, AT_SYMLINK_NOFOLLOW) < 0 || lstat(path, &file) < 0) return -1;
  return file.st_mtim.tv_sec * SECOND_NS + file.st_mtim.tv_nsec;
}

/*
 * make compares the times of files and directories, so a hit gives them in the order that the run has left. No output may be
 * older than a file that was written before the command began, or newer than one that is written after it. So the last one gets
 * the file system's present time, and the others lie just before that.
 */
static void set_output_times(void) {
  const struct effect *last = effects;
  for (size_t i = 0; i < count; i++)
    if (effects[i].rank > last->rank) last = &effects[i];
  /* In a double, the time may have lost a fraction of a microsecond. */
  int64_t earliest = (int64_t)(command.began_ms * 1e6) + 1000 + last->rank * STEP_NS, now = touch(last->path);
  for (int waits = 0; last->rank > 1 && now >= 0 && now < earliest && now % SECOND_NS != 0 && waits < WAITS_MAX; waits++) {
    /* Since Linux 6.13, a file whose time has been asked for gets an exact one at once. */
    if (waits > 0) nanosleep(&(struct timespec){.tv_nsec = WAIT_NS}, NULL);
    now = touch(last->path);
  }
  int64_t step = now < earliest || now % SECOND_NS == 0 ? 0 : STEP_NS;
  for (size_t i = 0; i < count && now >= 0; i++) {
    int64_t time = now - (last->rank - effects[i].rank) * step;
    struct timespec times[] = {{.tv_nsec = UTIME_OMIT}, {time / SECOND_NS, time % SECOND_NS}};
    if (effects[i].rank != 0) utimensat(AT_FDCWD, effects[i].path, times, AT_SYMLINK_NOFOLLOW);
  }
}

static void finish(void) {
  for (size_t i = 0; i < count; i++)
    if (effects[i].backup != NULL) unlink(effects[i].backup);
  set_output_times();
  for (size_t i = 0; i < count; i++)
    if (effects[i].kind == EFFECT_MODE && has_type(&effects[i].before, S_IFDIR)) chmod(effects[i].path, effects[i].mode);
}

void replay(struct fields record) {
  const char *summary = take_text(&record);
  if (!read_effects(record)) return;
  sigset_t all, before;
  sigfillset(&all);
  sigprocmask(SIG_BLOCK, &all, &before);
  bool is_done = true;
  for (size_t i = 0; is_done && i < count; i++) is_done = prepare(&effects[i]);
  /* The node hears of the outputs before they appear, so that what is made from them inherits their privacy. */
  is_done = is_done && report_from_record(summary);
  for (size_t i = 0; is_done && i < count; i++) is_done = carry_out(&effects[i]);
  if (is_done) finish();
  for (size_t i = count; !is_done && i-- > 0;) {
    if (effects[i].temporary != NULL) unlink(effects[i].temporary);
    undo(&effects[i]);
  }
  sigprocmask(SIG_SETMASK, &before, NULL);
  if (is_done) _exit(0);
}
