#include "path-states.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "records/file-digests.h"

static bool sees(const char *place) {
  const char *path = strchr(place, '/');
  if (path == NULL || path == place) return false;
  char own[64];
  struct stat found;
  if (stat(path, &found) == 0) {
    char kind = S_ISDIR(found.st_mode) ? 'd' : S_ISREG(found.st_mode) ? 'f' : 'o';
    snprintf(own, sizeof own, "%c %ju %ju ", kind, (uintmax_t)found.st_dev, (uintmax_t)found.st_ino);
  } else {
    strcpy(own, errno == ENOENT || errno == ENOTDIR ? "-" : "!");
  }
  return strncmp(own, place, (size_t)(path - place)) == 0;
}

bool sees_all(char *const *states) {
  while (*states != NULL && sees(*states)) states++;
  return *states == NULL;
}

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
