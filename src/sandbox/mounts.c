#include "mounts.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/syscall.h>
#include <unistd.h>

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

int make_read_only(const char *folder) {
  struct mount_attr read_only = {.attr_set = MOUNT_ATTR_RDONLY | MOUNT_ATTR_NOSUID};
  if (syscall(SYS_mount_setattr, AT_FDCWD, folder, AT_RECURSIVE, &read_only, sizeof read_only) == 0) return 0;
  /* An older seccomp filter, such as a container's, returns EPERM for unknown system calls. */
  return errno == ENOSYS || errno == EPERM ? make_each_read_only(folder) : -1;
}

/* The host's mountinfo, opened before the supervisor leaves the host's namespace. */
static int host_mounts = -1;

void watch_mounts(void) { host_mounts = open("/proc/self/mountinfo", O_RDONLY | O_CLOEXEC); }

int mounts_changed(void) {
  struct pollfd change = {.fd = host_mounts, .events = POLLPRI};
  return host_mounts >= 0 && poll(&change, 1, 0) > 0;
}
