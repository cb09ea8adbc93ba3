#include "place.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "messages.h"

/* Large enough to copy almost any header in one read. */
#define COPY_BYTES (128 * 1024)

char *next_string(char **next, const char *end) {
  char *string = *next, *stop = memchr(string, '\0', (size_t)(end - string));
  if (stop == NULL) return NULL;
  *next = stop + 1;
  return string;
}

static int make_folder(char *path) {
  if (mkdir(path, 0777) == 0 || errno == EEXIST) return 0;
  char *slash = strrchr(path, '/');
  if (errno != ENOENT || slash == NULL || slash == path) return -1;
  *slash = '\0';
  int failed = make_folder(path);
  *slash = '/';
  return failed != 0 || (mkdir(path, 0777) != 0 && errno != EEXIST) ? -1 : 0;
}

static int copy_content(int source, int target) {
  static char buffer[COPY_BYTES];
  ssize_t got;
  while ((got = read(source, buffer, sizeof buffer)) > 0)
    for (ssize_t written = 0, count; written < got; written += count)
      if ((count = write(target, buffer + written, (size_t)(got - written))) < 0) return -1;
  return (int)got;
}

/* Copies `from` in the store to `name` in the current directory. Neither follows a symlink nor overwrites a file. */
static int place_file(int store, const char *from, const char *name, const char *seconds) {
  int source = openat(store, from, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
  if (source < 0) return -1;
  int target = open(name, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0644);
  if (target < 0) return close(source), -1;
  const struct timespec time = {.tv_sec = (time_t)strtoll(seconds, NULL, 10)}, times[2] = {time, time};
  int failed = copy_content(source, target) != 0 || futimens(target, times) != 0;
  int error = errno;
  close(source);
  close(target);
  errno = error;
  return failed ? -1 : 0;
}

/* Processes the list. On failure, `step` says which kind of entry failed. */
static int place_listed(int store, char *next, const char *end, uint32_t *step) {
  for (char *entry, *from, *seconds; (entry = next_string(&next, end)) != NULL;) {
    char *value = entry + 1;
    switch (entry[0]) {
    case PLACE_FOLDER:
    case PLACE_IN_FOLDER:
      *step = STEP_PLACE_FOLDER;
      if (make_folder(value) != 0 || (entry[0] == PLACE_IN_FOLDER && chdir(value) != 0)) return -1;
      break;
    case PLACE_FILE:
      *step = STEP_PLACE_FILE;
      from = next_string(&next, end);
      seconds = from == NULL ? NULL : next_string(&next, end);
      if (seconds == NULL) return errno = EBADMSG, -1;
      if (place_file(store, from, value, seconds) != 0) return -1;
      break;
    case PLACE_LINK:
      *step = STEP_PLACE_LINK;
      from = next_string(&next, end);
      if (from == NULL) return errno = EBADMSG, -1;
      if (symlink(from, value) != 0) return -1;
      break;
    default: *step = STEP_PLACE_LIST; return errno = EBADMSG, -1;
    }
  }
  return 0;
}

int place_tree(int store, uint32_t *step) {
  struct stat found;
  *step = STEP_PLACE_LIST;
  int file = open(PLACE_LIST, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
  if (file < 0 || fstat(file, &found) != 0 || unlink(PLACE_LIST) != 0) return -1;
  size_t bytes = (size_t)found.st_size;
  if (bytes == 0) return close(file);
  /* A private mapping, because paths are split in place. */
  char *text = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE, file, 0);
  close(file);
  if (text == MAP_FAILED) return -1;
  return place_listed(store, text, text + bytes, step);
}

#define POOL_FLAGS (MS_NOSUID | MS_NODEV | MS_NOEXEC)

static const char *pool_path(uint32_t pool) {
  static char path[32];
  snprintf(path, sizeof path, "/pool-%u", pool);
  return path;
}

int open_pool(uint32_t pool, const char *options) {
  const char *path = pool_path(pool);
  if (mkdir(path, 0700) != 0) return errno == EEXIST ? 0 : -1;
  if (mount("hybridgrid", path, "tmpfs", POOL_FLAGS, options) == 0) return 0;
  int error = errno;
  rmdir(path);
  return errno = error, -1;
}

void close_pool(uint32_t pool) {
  if (umount2(pool_path(pool), MNT_DETACH) == 0) rmdir(pool_path(pool));
}

/* Whether an absolute path stays below a directory when its first slash is removed. The host's files are still visible. */
static int stays_below(const char *path) {
  if (path[0] != '/' || path[1] == '/') return 0;
  for (const char *dots = path; (dots = strstr(dots, "/..")) != NULL; dots += 3)
    if (dots[3] == '/' || dots[3] == '\0') return 0;
  return 1;
}

/* Links a file of the pool to `path`. A missing one is copied, and joins the pool only when it is complete. */
static int link_file(int files, int store, const char *path, char **next, const char *end) {
  const char *number = next_string(next, end), *from = number == NULL ? NULL : next_string(next, end);
  const char *seconds = from == NULL ? NULL : next_string(next, end);
  if (seconds == NULL) return errno = EBADMSG, -1;
  if (linkat(files, number, AT_FDCWD, path, 0) == 0) return 0;
  if (errno != ENOENT || place_file(store, from, path, seconds) != 0) return -1;
  return linkat(AT_FDCWD, path, files, number, 0) == 0 || errno == EEXIST ? 0 : -1; /* Another sandbox was faster. */
}

/* Mounts a directory of the view on a new one, so that it hides nothing. No symlink is followed on the way. */
static int mount_folder(const char *path, const char *root) {
  char target[PATH_MAX];
  struct stat found;
  if (snprintf(target, sizeof target, "%s/%s", root, path) >= (int)sizeof target) return errno = ENAMETOOLONG, -1;
  for (char *slash = target + strlen(root); (slash = strchr(slash + 1, '/')) != NULL; *slash = '/') {
    *slash = '\0';
    if (mkdir(target, 0777) != 0 && (errno != EEXIST || lstat(target, &found) != 0 || !S_ISDIR(found.st_mode))) return -1;
  }
  return mkdir(target, 0755) == 0 ? mount(path, target, NULL, MS_BIND, NULL) : -1;
}

static int process_list(uint32_t pool, int files, int store, char *next, const char *end, const char *root) {
  int is_read_only = 0;
  for (char *entry; (entry = next_string(&next, end)) != NULL;) {
    if (entry[0] == '\0' || !stays_below(entry + 1)) return errno = EBADMSG, -1;
    const char *path = entry + 2;
    int failed;
    switch (entry[0]) {
    case VIEW_UNLINK: failed = unlink(path); break;
    case VIEW_REMOVE_FOLDER: failed = rmdir(path); break;
    case VIEW_FOLDER: failed = mkdir(path, 0755); break;
    case VIEW_FILE: failed = link_file(files, store, path, &next, end); break;
    case VIEW_MOUNT:
      /* A bind mount inherits the flags of its source. */
      if (!is_read_only && mount(NULL, pool_path(pool), NULL, MS_REMOUNT | MS_BIND | MS_RDONLY | POOL_FLAGS, NULL) != 0) return -1;
      is_read_only = 1;
      failed = mount_folder(path, root);
      break;
    default: return errno = EBADMSG, -1;
    }
    if (failed) return -1;
  }
  return 0;
}

int mount_view(uint32_t pool, int store, char *list, const char *end, const char *root) {
  const char *view = next_string(&list, end) == NULL ? NULL : next_string(&list, end);
  if (view == NULL) return errno = EBADMSG, -1;
  int files = open(pool_path(pool), O_PATH | O_DIRECTORY | O_CLOEXEC);
  if (files < 0 || fchdir(files) != 0 || (mkdir(view, 0755) != 0 && errno != EEXIST) || chdir(view) != 0) return -1;
  return process_list(pool, files, store, list, end, root) == 0 ? close(files) : -1;
}
