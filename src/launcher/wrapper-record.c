#include "wrapper-record.h"

#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#ifdef __APPLE__
#include <mach-o/dyld.h>
#else
#include <sys/auxv.h>
#endif

#include "constants.h"
#include "text.h"
#include "wire.h"

enum { LENGTH_BYTES = 4, MARK_BYTES = sizeof WRAPPER_MARK - 1, LINKS_MAX = 40 };

char *absolute(char *path) {
  if (path[0] == '/') return path;
  char cwd[PATH_MAX];
  return getcwd(cwd, sizeof cwd) == NULL ? NULL : text("%s/%s", cwd, path);
}

#ifdef __APPLE__
const char *started_path(void) {
  static char path[PATH_MAX];
  uint32_t size = sizeof path;
  return _NSGetExecutablePath(path, &size) == 0 ? path : "";
}

const char *own_path(void) { return started_path(); }
#else
const char *started_path(void) {
  const char *path = (const char *)getauxval(AT_EXECFN);
  return path == NULL ? "" : path;
}

/* /proc/self/exe stays valid while a rebuild replaces the file, but a chroot may have no /proc. */
const char *own_path(void) { return access("/proc/self/exe", F_OK) == 0 ? "/proc/self/exe" : started_path(); }
#endif

/* The absolute target of a symlink; NULL if `link` is not one. */
static char *target_of(const char *link) {
  char target[PATH_MAX];
  ssize_t length = readlink(link, target, sizeof target - 1);
  if (length < 0) return NULL;
  target[length] = '\0';
  size_t folder = (size_t)(base_name(link) - link);
  return absolute(target[0] == '/' ? text("%s", target) : text("%.*s%s", (int)folder, link, target));
}

char *linked_compiler(const char *path) {
  size_t folder = (size_t)(base_name(path) - path);
  char *link = text("%.*s.real-%s", (int)folder, path, path + folder);
  char *real = target_of(link);
  free(link);
  return real;
}

static bool read_at(int fd, off_t at, void *bytes, size_t count) {
  return at >= 0 && pread(fd, bytes, count, at) == (ssize_t)count;
}

/* The path in a wrapper's record whose base name is `name`, or else the first path. */
static char *recorded(const char *file, const char *name) {
  unsigned char end[LENGTH_BYTES + MARK_BYTES];
  char *names = NULL, *found = NULL;
  int fd = open(file, O_RDONLY | O_CLOEXEC);
  if (fd < 0) return NULL;
  off_t end_at = lseek(fd, 0, SEEK_END) - (off_t)sizeof end;
  if (read_at(fd, end_at, end, sizeof end) && memcmp(end + LENGTH_BYTES, WRAPPER_MARK, MARK_BYTES) == 0) {
    struct fields head = {end, end + LENGTH_BYTES, false};
    uint32_t length = take_u32(&head);
    if (length > 0 && length <= WRAPPER_RECORD_MAX_BYTES) names = reallocate(NULL, length + 1);
    if (names != NULL && read_at(fd, end_at - (off_t)length, names, length)) {
      names[length] = '\0';
      found = names;
      for (char *each = names; each < names + length; each += strlen(each) + 1) {
        if (strcmp(base_name(each), name) == 0) found = each;
      }
    }
  }
  close(fd);
  return found;
}

char *wrapped_compiler(const char *path, const char *name) {
  const char *at = path;
  for (int links = 0; links < LINKS_MAX; links++) {
    char *real = linked_compiler(at);
    if (real != NULL) return real;
    char *target = target_of(at);
    if (target == NULL) break;
    at = target;
  }
  return recorded(at, name);
}
