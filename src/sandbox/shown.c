#include "shown.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

/* Exposed in full if they exist. */
static const char *const SHOWN_WHOLE[] = {
    "/bin", "/sbin", "/lib", "/lib32", "/lib64", "/libx32", "/usr/share/locale", "/etc/env.d/gcc", NULL,
};

static const char *const OF_ETC[] = {"alternatives", "ld.so.cache", NULL};

static const char *const NOT_OF_USR[] = {"include", "src", "obj", "share", "local", "games", NULL};

static const char *const OF_LOCAL[] = {"bin", "sbin", NULL};

static const char *const NOT_OF_CROSS[] = {"include", NULL};

static int is_among(const char *name, const char *const *names) {
  for (; *names != NULL; names += 1)
    if (strcmp(name, *names) == 0) return 1;
  return 0;
}

/* Matches target triples, as in `/usr/aarch64-linux-gnu`: no other name there has two dashes. */
static int names_target(const char *name) {
  const char *dash = strchr(name, '-');
  return dash != NULL && strchr(dash + 1, '-') != NULL;
}

static int is_of_usr(const char *name) { return !is_among(name, NOT_OF_USR); }

static int is_of_local(const char *name) {
  return is_among(name, OF_LOCAL) || strncmp(name, "lib", 3) == 0 || names_target(name);
}

/* clang reads options from /etc/clang or, where several versions are installed, /etc/clang18. */
static int is_of_etc(const char *name) { return is_among(name, OF_ETC) || strncmp(name, "clang", 5) == 0; }

static int is_of_cross(const char *name) { return !is_among(name, NOT_OF_CROSS); }

/*
 * Calls `show` for each `wanted` entry of `folder` under `host`, descending one level into target triple directories.
 */
static int show_children(const char *host, const char *folder, int (*wanted)(const char *), int (*show)(const char *)) {
  char path[PATH_MAX];
  struct stat found;
  if (snprintf(path, sizeof path, "%s%s", host, folder) >= (int)sizeof path) return errno = ENAMETOOLONG, -1;
  watch_directory(host, folder);
  if (lstat(path, &found) != 0 || !S_ISDIR(found.st_mode)) return 0; /* A symlink could lead outside the exposed paths. */
  DIR *names = opendir(path);
  if (names == NULL) return 0;
  int result = 0;
  for (struct dirent *entry; result == 0 && (entry = readdir(names)) != NULL;) {
    const char *name = entry->d_name;
    if (strcmp(name, ".") == 0 || strcmp(name, "..") == 0 || !wanted(name)) continue;
    if (snprintf(path, sizeof path, "%s/%s", folder, name) >= (int)sizeof path) continue;
    int of_target = (wanted == is_of_usr || wanted == is_of_local) && names_target(name);
    result = of_target ? show_children(host, path, is_of_cross, show) : show(path);
  }
  closedir(names);
  return result;
}

int show_defaults(const char *host, int (*show)(const char *)) {
  if (show_children(host, "/usr", is_of_usr, show) != 0) return -1;
  if (show_children(host, "/usr/local", is_of_local, show) != 0) return -1;
  if (show_children(host, "/etc", is_of_etc, show) != 0) return -1;
  for (const char *const *path = SHOWN_WHOLE; *path != NULL; path += 1)
    if (show(*path) != 0) return -1;
  return 0;
}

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
