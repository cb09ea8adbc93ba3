#include "replay.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../../../launcher/text.h"
#include "effects.h"
#include "output-times.h"
#include "reports.h"

/* Until the last effect is done, each can be undone. After any failure, the command can thus run as if nothing had happened. */

static struct effect *effects;
static size_t count;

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

static void finish(void) {
  for (size_t i = 0; i < count; i++)
    if (effects[i].backup != NULL) unlink(effects[i].backup);
  set_output_times(effects, count);
  for (size_t i = 0; i < count; i++)
    if (effects[i].kind == EFFECT_MODE && has_type(&effects[i].before, S_IFDIR)) chmod(effects[i].path, effects[i].mode);
}

void replay(struct fields record) {
  const char *summary = take_text(&record);
  if ((effects = read_effects(record, &count)) == NULL) return;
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
