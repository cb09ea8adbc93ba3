#include "template.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "shown.h"

/* Covers the default directories, those of cross compilers, and the prefixes of compilers installed elsewhere. */
#define EXPOSED_MAX 512

const char *const DEVICES[] = {"/dev/null", "/dev/zero", "/dev/full", "/dev/urandom", NULL};

char *exposed[EXPOSED_MAX + 1];

char *requested[EXPOSED_MAX + 1];

char **shipped_entries;

uint32_t template_number;

#ifndef MOUNT_ATTR_RDONLY
#define MOUNT_ATTR_RDONLY 0x00000001
#define MOUNT_ATTR_NOSUID 0x00000002
struct mount_attr {
  uint64_t attr_set, attr_clr, propagation, userns_fd;
};
#endif

#ifndef AT_RECURSIVE
#define AT_RECURSIVE 0x8000
#endif

#ifndef SYS_mount_setattr
#define SYS_mount_setattr 442 /* The same on every architecture. */
#endif

int is_within(const char *path, const char *folder) {
  size_t length = strlen(folder);
  return strncmp(path, folder, length) == 0 && (path[length] == '/' || path[length] == '\0');
}

/* Decodes mountinfo's octal escapes for spaces and the like. */
static void unescape(char *text) {
  char *to = text;
  for (const char *from = text; *from != '\0'; to += 1) {
    int escaped = from[0] == '\\' && from[1] != '\0' && from[2] != '\0' && from[3] != '\0';
    *to = escaped ? (char)((from[1] - '0') * 64 + (from[2] - '0') * 8 + from[3] - '0') : *from;
    from += escaped ? 4 : 1;
  }
  *to = '\0';
}

/* The restrictions in a mount's options. A remount must keep them, since unprivileged users may not clear them. */
static unsigned long flags_among(char *options) {
  static const struct {
    const char *name;
    unsigned long flag;
  } known[] = {{"nosuid", MS_NOSUID}, {"nodev", MS_NODEV}, {"noexec", MS_NOEXEC}};
  unsigned long flags = 0;
  for (char *rest = options, *option; (option = strsep(&rest, ",")) != NULL;)
    for (size_t index = 0; index < sizeof known / sizeof known[0]; index += 1)
      if (strcmp(option, known[index].name) == 0) flags |= known[index].flag;
  return flags;
}

/* Linux before 5.12 changes one mount at a time. */
static int make_each_read_only(const char *folder) {
  FILE *list = fopen("/host/proc/self/mountinfo", "re");
  if (list == NULL) return -1;
  char *line = NULL;
  size_t room = 0;
  int result = 0;
  while (result == 0 && getline(&line, &room, list) > 0) {
    char *fields[6] = {NULL}, *rest = line; /* Mount ID, parent ID, device, root, mount point, options. */
    for (int index = 0; index < 6 && rest != NULL; index += 1) fields[index] = strsep(&rest, " ");
    if (fields[5] == NULL) continue;
    unescape(fields[4]);
    if (!is_within(fields[4], folder)) continue;
    unsigned long flags = flags_among(fields[5]) | MS_REMOUNT | MS_BIND | MS_RDONLY | MS_NOSUID;
    result = mount(NULL, fields[4], NULL, flags, NULL);
  }
  free(line);
  fclose(list);
  return result;
}

/* Makes every mount at or under `folder` read-only and nosuid, on every kernel that Node supports. */
static int make_read_only(const char *folder) {
  struct mount_attr read_only = {.attr_set = MOUNT_ATTR_RDONLY | MOUNT_ATTR_NOSUID};
  if (syscall(SYS_mount_setattr, AT_FDCWD, folder, AT_RECURSIVE, &read_only, sizeof read_only) == 0) return 0;
  /* An older seccomp filter, such as a container's, returns EPERM for unknown system calls. */
  return errno == ENOSYS || errno == EPERM ? make_each_read_only(folder) : -1;
}

/* The host's mountinfo, opened before the supervisor leaves the host's namespace. */
static int host_mounts = -1;

void watch_mounts(void) { host_mounts = open("/proc/self/mountinfo", O_RDONLY | O_CLOEXEC); }

/* Whether the host has mounted or unmounted anything since the last call. */
static int mounts_changed(void) {
  struct pollfd change = {.fd = host_mounts, .events = POLLPRI};
  return host_mounts >= 0 && poll(&change, 1, 0) > 0;
}

int make_parents(char *path) {
  for (char *slash = strchr(path + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
    *slash = '\0';
    int failed = mkdir(path, 0777) != 0 && errno != EEXIST;
    *slash = '/';
    if (failed) return -1;
  }
  return 0;
}

/* Bind-mounts `from` on `to`, or copies it if it is a symlink. */
static int bind_at(const char *from, const char *to, const struct stat *found) {
  if (S_ISLNK(found->st_mode)) {
    char target[PATH_MAX];
    ssize_t length = readlink(from, target, sizeof target - 1);
    if (length < 0) return -1;
    target[length] = '\0';
    return symlink(target, to);
  }
  if (S_ISDIR(found->st_mode)) {
    if (mkdir(to, 0755) != 0 && errno != EEXIST) return -1; /* It may already exist as another path's parent. */
  } else {
    int file = open(to, O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, 0444);
    if (file < 0) return -1;
    close(file);
  }
  return mount(from, to, NULL, MS_BIND | MS_REC, NULL);
}

int expose_below(const char *from, const char *to, const char *path) {
  char source[PATH_MAX], target[PATH_MAX];
  struct stat found;
  if (snprintf(source, sizeof source, "%s%s", from, path) >= (int)sizeof source ||
      snprintf(target, sizeof target, "%s%s", to, path) >= (int)sizeof target)
    return errno = ENAMETOOLONG, -1;
  if (lstat(source, &found) != 0) return 1;
  return make_parents(target) == 0 ? bind_at(source, target, &found) : -1;
}

/* Adds a path to one of the lists above. */
static int note(char **list, const char *path) {
  int count = 0;
  for (; list[count] != NULL; count += 1)
    if (strcmp(path, list[count]) == 0) return 0;
  if (count == EXPOSED_MAX) return errno = E2BIG, -1;
  return (list[count] = strdup(path)) == NULL ? -1 : 0;
}

/* Adds a host path to the template. */
static int expose(const char *path) {
  char around[PATH_MAX];
  snprintf(around, sizeof around, "%s", path);
  *strrchr(around, '/') = '\0';
  watch_directory("/host", *around == '\0' ? "/" : around);
  for (char **other = exposed; *other != NULL; other += 1)
    if (is_within(path, *other)) return 0;
  int failed = expose_below("/host", "/template", path);
  return failed == 0 ? note(exposed, path) : failed < 0 ? -1 : 0;
}

/* Adds one of `shipped_entries`. The host's files are still visible, so no path may lead through another entry. */
static int add_shipped(char kind, const char *path, const char *value) {
  char source[PATH_MAX], target[PATH_MAX];
  struct stat found;
  if (snprintf(source, sizeof source, "/host%s", value) >= (int)sizeof source ||
      snprintf(target, sizeof target, "/template%s", path) >= (int)sizeof target)
    return errno = ENAMETOOLONG, -1;
  if (path[0] != '/' || strstr(path, "//") != NULL || strstr(path, "/./") != NULL || strstr(path, "/../") != NULL)
    return errno = EINVAL, -1;
  for (char **other = exposed; *other != NULL; other += 1)
    if (is_within(path, *other)) return errno = EINVAL, -1;
  if (make_parents(target) != 0) return -1;
  int failed = kind == 'L' ? symlink(value, target) : lstat(source, &found) != 0 || bind_at(source, target, &found) != 0;
  return failed ? -1 : note(exposed, path);
}

static int add_all_shipped(void) {
  for (char **entry = shipped_entries; entry[0] != NULL && entry[1] != NULL; entry += 2)
    if (add_shipped(entry[0][0], entry[0] + 1, entry[1]) != 0) return -1;
  return 0;
}

static int fill_template(void) {
  for (const char *const *path = DEVICES; *path != NULL; path += 1)
    if (expose_below("/host", "/template", *path) < 0) return -1;
  if (shipped_entries != NULL) return add_all_shipped();
  if (show_defaults("/host", expose) != 0) return -1;
  for (char **path = requested; *path != NULL; path += 1)
    if (expose(*path) != 0) return -1;
  return 0;
}

int make_template(void) {
  static uint32_t made;
  template_number = 0;
  clear_watches();
  for (char **path = exposed; *path != NULL; path += 1) free(*path), *path = NULL;
  (void)umount2("/template", MNT_DETACH); /* Fails harmlessly the first time. */
  (void)mounts_changed();
  if (mount("hybridgrid", "/template", "tmpfs", MS_NOSUID | MS_NODEV, "mode=0755,size=1m") != 0) return -1;
  if (fill_template() != 0) return -1;
  /* Later host mounts must not propagate into the template, where they would be writable. */
  if (mount(NULL, "/template", NULL, MS_REC | MS_PRIVATE, NULL) != 0 || make_read_only("/template") != 0) return -1;
  template_number = made += 1;
  return 0;
}

int request_exposure(const char *path) {
  template_number = 0;
  return note(requested, path);
}

int is_template_current(void) {
  if (template_number != 0 && (mounts_changed() || !watches_unchanged())) template_number = 0;
  return template_number != 0;
}
