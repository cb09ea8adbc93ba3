#include "shown.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "watch.h"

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
