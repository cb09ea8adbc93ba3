#include "stat-rows.h"

#include "records/file-digests.h"

static void put_row(struct bytes *rows, const char *path) {
  struct stat found;
  /* Every file has a mode, so a row of zeroes equals none. */
  if (lstat(path, &found) < 0) found = (struct stat){0};
  struct stamp stamp = stamp_of(&found);
  double upper = (double)(stamp.ino >> 32), lower = (double)(uint32_t)stamp.ino;
  double row[] = {stamp.dev, upper, lower, stamp.size, found.st_mode, stamp.mtime_ms, stamp.ctime_ms};
  put(rows, row, sizeof row);
}

bool put_stat_rows(struct bytes *rows, struct fields paths) {
  while (paths.at < paths.end && !paths.bad) put_row(rows, take_text(&paths));
  return !paths.bad;
}
