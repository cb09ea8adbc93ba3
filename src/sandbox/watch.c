#include "watch.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

/* Usually about six; more with many cross compilers or separately installed toolchains. */
#define WATCHED_MAX 512

/* Two changes within one kernel clock tick get the same timestamp. The slowest tick rate is 100 Hz. */
#define TICK_NANOS 10000000

struct watched {
  char *path;
  struct stat found;
};

static struct watched watched[WATCHED_MAX];

static int watched_count;

/* All zeroes if the path does not exist. */
static struct stat lstat_or_zero(const char *path) {
  struct stat found;
  return lstat(path, &found) == 0 ? found : (struct stat){0};
}

/* Waits until a further change would get a different timestamp. */
static void wait_for_tick(struct timespec changed) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  long long age = (now.tv_sec - changed.tv_sec) * 1000000000ll + now.tv_nsec - changed.tv_nsec;
  if (age >= 0 && age <= TICK_NANOS) nanosleep(&(struct timespec){.tv_nsec = TICK_NANOS + 1 - age}, NULL);
}

void watch_directory(const char *host, const char *folder) {
  char path[PATH_MAX];
  if (watched_count == WATCHED_MAX || snprintf(path, sizeof path, "%s%s", host, folder) >= (int)sizeof path) return;
  for (int index = 0; index < watched_count; index += 1)
    if (strcmp(watched[index].path, path) == 0) return;
  char *kept = strdup(path);
  if (kept == NULL) return;
  wait_for_tick(lstat_or_zero(path).st_ctim);
  watched[watched_count] = (struct watched){.path = kept, .found = lstat_or_zero(path)};
  watched_count += 1;
}

void clear_watches(void) {
  for (; watched_count > 0; watched_count -= 1) free(watched[watched_count - 1].path);
}

int watches_unchanged(void) {
  for (int index = 0; index < watched_count; index += 1) {
    const struct stat *then = &watched[index].found, now = lstat_or_zero(watched[index].path);
    if (now.st_dev != then->st_dev || now.st_ino != then->st_ino || now.st_ctim.tv_sec != then->st_ctim.tv_sec ||
        now.st_ctim.tv_nsec != then->st_ctim.tv_nsec)
      return 0;
  }
  return 1;
}
