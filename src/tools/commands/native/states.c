#include "states.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <limits.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "../../../launcher/agent-socket.h"
#include "../../../launcher/crc32.h"
#include "../../../launcher/descriptors.h"
#include "../../../launcher/records/file-digests.h"
#include "../../../launcher/text.h"
#include "../../../launcher/utc-offset.h"
#include "context.h"

struct sighting look_at(const char *path) {
  struct sighting seen = {.link = ""};
  char link[PATH_MAX];
  if (lstat(path, &seen.stat) < 0) return (struct sighting){.error = errno == ENOTDIR ? ENOENT : errno, .link = ""};
  ssize_t length = S_ISLNK(seen.stat.st_mode) ? readlink(path, link, sizeof link) : 0;
  if (length > 0) seen.link = text("%.*s", (int)length, link);
  return seen;
}

bool has_type(const struct sighting *seen, mode_t type) { return seen->error == 0 && (seen->stat.st_mode & S_IFMT) == type; }

bool has_stamp(const struct stat *file, struct stamp stamp) {
  struct stamp own = stamp_of(file);
  return memcmp(&own, &stamp, sizeof stamp) == 0;
}

bool is_like_new_file(const struct sighting *seen) {
  mode_t mode = seen->stat.st_mode & 07777;
  return has_type(seen, S_IFREG) && seen->stat.st_nlink == 1 && (mode == (0666 & ~command.umask) || mode == (0777 & ~command.umask));
}

/* Where a stamp proves nothing, a file is read again in each build. Mirrors src/base/files/stat-trust.ts. */
static uint32_t period_for(const char *path, const struct stat *file) {
  enum file_system kind = file_system_of(AT_FDCWD, path, file);
  if (kind == LIVE || (kind == MIXED && has_time_of_kernel(file))) return WITH_ANY_TIME;
  const char *build = getenv("HG_BUILD");
  return crc32_of((uint32_t)(command.began_ms / STAT_PERIOD_MAX_MS), (const unsigned char *)build, strlen(build)) | 2;
}

static const char *contents_of(const char *path, const struct stat *file) {
  unsigned char digest[DIGEST_BYTES];
  struct stamp stamp = stamp_of(file);
  bool is_read = find_digest(AT_FDCWD, path, &stamp, period_for(path, file), digest);
  if (!is_read) return access(path, R_OK) < 0 && errno == EACCES ? "unreadable" : NULL;
  return text("%s", in_hex(digest).hex);
}

const char *state_of_path(char kind, const char *path, const struct sighting *seen) {
  mode_t mode = seen->stat.st_mode;
  if (kind == 'r') return seen->error == ENOENT || is_like_new_file(seen) ? "yes" : "no";
  if (seen->error != 0) return seen->error == ENOENT ? "-" : text("error %d", seen->error);
  if (S_ISLNK(mode)) return text("link %s", seen->link);
  if (S_ISDIR(mode) && kind == 'p') return "directory";
  const char *contents = S_ISREG(mode) && kind == 'f' ? contents_of(path, &seen->stat) : "";
  if (contents == NULL) return NULL;
  return kind == 'f' ? text("%o %s %u:%u", mode, contents, seen->stat.st_uid, seen->stat.st_gid) : text("%o", mode);
}

/* SELinux gives every file a label, which is another in each container. */
const char *state_of_attributes(const char *path) {
  static char names[1 << 16], value[1 << 16]; /* The kernel's limits. */
  struct sha256 hash = begin_sha256();
  bool has_any = false;
  for (ssize_t at = 0, length = llistxattr(path, names, sizeof names); at < length; at += (ssize_t)strlen(names + at) + 1) {
    if (strcmp(names + at, "security.selinux") == 0) continue;
    ssize_t size = lgetxattr(path, names + at, value, sizeof value);
    add_text(&hash, text("%s %zd", names + at, size));
    add_to_sha256(&hash, value, size < 0 ? 0 : (size_t)size);
    has_any = true;
  }
  return has_any ? text("%s", end_key(&hash).hex) : "";
}

void add_to_listing(struct bytes *listing, const char *name, mode_t mode) {
  char *item = text("%o %s", mode & S_IFMT, name);
  put(listing, &item, sizeof item);
}

struct bytes list_directory(const char *path, bool (*is_omitted)(const char *directory, const char *name)) {
  struct bytes listing = {0};
  DIR *directory = opendir(path);
  if (directory == NULL) add_to_listing(&listing, "", 0);
  for (struct dirent *entry; directory != NULL && (entry = readdir(directory)) != NULL;) {
    /* Without hybridgrid, the directory would not have the files that launchers are writing. */
    if (fnmatch(".hg-*.tmp", entry->d_name, 0) == 0 || (is_omitted != NULL && is_omitted(path, entry->d_name))) continue;
    struct stat file = {.st_mode = DTTOIF(entry->d_type)};
    if (entry->d_type == DT_UNKNOWN) fstatat(dirfd(directory), entry->d_name, &file, AT_SYMLINK_NOFOLLOW);
    add_to_listing(&listing, entry->d_name, file.st_mode);
  }
  if (directory != NULL) closedir(directory);
  return listing;
}

const char *state_of_listing(struct bytes listing) {
  char **items = (char **)(void *)listing.at;
  size_t count = listing.length / sizeof *items;
  struct sha256 hash = begin_sha256();
  if (count > 0) qsort(items, count, sizeof *items, by_text);
  for (size_t i = 0; i < count; i++) add_text(&hash, items[i]);
  return text("%s", end_key(&hash).hex);
}

/* Which of the two streams a message went to is unknown if they are the same file, or the null device. */
static const char *state_of_streams(void) {
  struct stat out = {0}, err = {0}, null = {0};
  fstat(STDOUT_FILENO, &out), fstat(STDERR_FILENO, &err), stat("/dev/null", &null);
  return text("%d%d%d", is_same_inode(&out, &err), is_same_inode(&out, &null), is_same_inode(&err, &null));
}

static const char *state_of_cores(void) {
  cpu_set_t cores;
  int usable = sched_getaffinity(0, sizeof cores, &cores) < 0 ? 0 : CPU_COUNT(&cores);
  return text("%d %s", usable, system_text("/sys/devices/system/cpu/online"));
}

/* After a restart, the processor and the kernel may be others. */
static const char *state_of_host(void) {
  struct utsname host;
  return uname(&host) < 0 ? NULL : text("%s %s", host.nodename, system_text("/proc/sys/kernel/random/boot_id"));
}

const char *state_of(const char *input) {
  const char *name = input + 1;
  switch (*input) {
    case 'p':
    case 'r':
    case 'f': {
      struct sighting seen = look_at(name);
      return state_of_path(*input, name, &seen);
    }
    case 'n': return state_of_listing(list_directory(name, NULL));
    case 'x': return state_of_attributes(name);
    case 'm': return state_in_context(input);
    case 'v': return getenv(name) == NULL ? "" : text("=%s", getenv(name));
    case 't': return text("%d%d", isatty(STDOUT_FILENO), isatty(STDERR_FILENO));
    case 'w': return terminal_width() == NULL ? "" : terminal_width();
    case 's': return state_of_streams();
    case 'c': return state_of_cores();
    case 'h': return state_of_host();
    case 'd': return utc_offset_entry();
    default: return NULL;
  }
}
