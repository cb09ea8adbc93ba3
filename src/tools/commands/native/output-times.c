#include "output-times.h"

#include <fcntl.h>
#include <time.h>

/*
 * No output may be older than a file that was written before the command began, or newer than one that is written after it.
 * So the last one gets the file system's present time, and the others lie just before that.
 */

static const int64_t SECOND_NS = 1000000000, STEP_NS = 100;
/* The clock of files may advance only a hundred times a second. */
enum { WAIT_NS = 250000, WAITS_MAX = 48 };

/* Negative if the path cannot be touched. */
static int64_t touch(const char *path) {
  struct stat file;
  if (utimensat(AT_FDCWD, path, NULL, AT_SYMLINK_NOFOLLOW) < 0 || lstat(path, &file) < 0) return -1;
  return file.st_mtim.tv_sec * SECOND_NS + file.st_mtim.tv_nsec;
}

void set_output_times(const struct effect *effects, size_t count) {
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
