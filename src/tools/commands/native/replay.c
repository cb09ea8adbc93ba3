#include "replay.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "../../../launcher/crc32.h"
#include "../../../launcher/descriptors.h"
#include "../../../launcher/fatal.h"
#include "../../../launcher/text.h"
#include "reports.h"
#include "states.h"

/* Files are written first under temporary names. If that fails, the command can still run as if nothing had happened. */

struct effect {
  enum effect_kind kind;
  const char *path;
  /* For `print`, the descriptor. */
  uint32_t mode;
  /* The bytes to write, or the target of a symlink. */
  struct fields contents;
  const char *temporary;
};

static bool map_blob(const char *path, uint32_t size, uint32_t crc, struct fields *contents) {
  struct stat file;
  int fd = open(path, O_RDONLY | O_CLOEXEC);
  bool has_size = fstat(fd, &file) == 0 && file.st_size == size;
  const unsigned char *bytes = has_size ? mmap(NULL, size, PROT_READ, MAP_PRIVATE | MAP_POPULATE, fd, 0) : MAP_FAILED;
  close(fd);
  if (bytes == MAP_FAILED) return false;
  *contents = (struct fields){bytes, bytes + size, false};
  return crc32_of(0, bytes, size) == crc;
}

static bool read_effect(struct fields *record, struct effect *effect) {
  *effect = (struct effect){.kind = take_u8(record)};
  effect->path = take_text(record);
  effect->mode = take_u32(record);
  effect->contents = take_fields(record);
  const char *blob = take_text(record);
  if (*blob == '\0') return !record->bad;
  uint32_t size = take_u32(record), crc = take_u32(record);
  return !record->bad && map_blob(blob, size, crc, &effect->contents);
}

static bool write_contents(int fd, const struct effect *effect) {
  return write_all(fd, effect->contents.at, (size_t)(effect->contents.end - effect->contents.at));
}

static bool write_file(const char *path, int flags, const struct effect *effect) {
  int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC | flags, 0600);
  bool is_written = fd >= 0 && write_contents(fd, effect) && fchmod(fd, effect->mode) == 0;
  return close(fd) == 0 && is_written;
}

/* The effects may yet have to create the directory that holds a path. */
static const char *nearest_directory(const char *path) {
  char *directory = text("%s", path);
  struct sighting seen;
  do seen = look_at(directory = dirname(directory));
  while (!has_type(&seen, S_IFDIR) && directory[1] != '\0');
  return directory;
}

static bool prepare(struct effect *effect) {
  static unsigned number;
  if (effect->kind == EFFECT_PRINT) return true;
  if (effect->kind == EFFECT_TOUCH) return access(effect->path, W_OK) == 0;
  struct sighting seen = look_at(effect->path);
  const char *directory = nearest_directory(effect->path);
  /* The command might have changed the file under its other names too, or have kept its owner. */
  if (seen.error == 0 && (seen.stat.st_uid != geteuid() || (S_ISREG(seen.stat.st_mode) && seen.stat.st_nlink > 1))) return false;
  if (effect->kind == EFFECT_APPEND && seen.error == 0) return access(effect->path, W_OK) == 0;
  if (effect->kind != EFFECT_FILE) return access(directory, W_OK) == 0;
  const char *temporary = text("%s/.hg-%ld-%u.tmp", directory, (long)getpid(), number++);
  bool is_written = write_file(temporary, O_EXCL, effect);
  if (is_written || errno != EEXIST) effect->temporary = temporary;
  return is_written;
}

static bool carry_out(struct effect *effect) {
  switch (effect->kind) {
    case EFFECT_REMOVE: return remove(effect->path) == 0 || errno == ENOENT;
    /* A command that runs at the same time may create it too. */
    case EFFECT_DIRECTORY: return mkdir(effect->path, 0777) == 0 || errno == EEXIST;
    case EFFECT_FILE: return rename(effect->temporary, effect->path) == 0;
    case EFFECT_APPEND: return write_file(effect->path, O_APPEND, effect);
    case EFFECT_SYMLINK: return (unlink(effect->path), symlink(take_text(&effect->contents), effect->path) == 0);
    case EFFECT_MODE: return chmod(effect->path, effect->mode) == 0;
    case EFFECT_TOUCH: return utimensat(AT_FDCWD, effect->path, NULL, 0) == 0;
    case EFFECT_PRINT: return true;
    default: return false;
  }
}

void replay(struct fields record) {
  const char *summary = take_text(&record);
  struct bytes list = {0};
  for (struct effect effect; record.at < record.end; put(&list, &effect, sizeof effect))
    if (!read_effect(&record, &effect)) return;
  struct effect *effects = (struct effect *)(void *)list.at;
  size_t count = list.length / sizeof *effects;

  sigset_t all, before;
  sigfillset(&all);
  sigprocmask(SIG_BLOCK, &all, &before);
  bool is_done = !record.bad;
  for (size_t i = 0; is_done && i < count; i++) is_done = prepare(&effects[i]);
  /* The node hears of the outputs before they appear, so that what is made from them inherits their privacy. */
  is_done = is_done && report_from_record(summary);
  size_t done = 0;
  while (is_done && done < count && carry_out(&effects[done])) done++;
  int error = errno;
  for (size_t i = done; i < count; i++)
    if (effects[i].temporary != NULL) unlink(effects[i].temporary);
  sigprocmask(SIG_SETMASK, &before, NULL);
  if (!is_done) return;
  /* The disk is full, or another program interferes. On top of some of its own effects, the command might go wrong unnoticed. */
  if (done < count) fatal(1, NULL, "cannot write %s: %s", effects[done].path, strerror(error));

  for (size_t i = 0; i < count; i++)
    if (effects[i].kind == EFFECT_PRINT && !write_contents((int)effects[i].mode, &effects[i])) _exit(1);
  _exit(0);
}
