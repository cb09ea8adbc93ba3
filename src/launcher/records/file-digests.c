#include "file-digests.h"

#include <fcntl.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>
#ifdef __linux__
#include <sys/statvfs.h>
#include <sys/vfs.h>
#endif

#include "../constants.h"
#include "../crc32.h"
#include "../monotonic.h"
#include "node-state.h"
#include "sha256.h"

#ifdef __APPLE__
#define MTIME st_mtimespec
#define CTIME st_ctimespec
#else
#define MTIME st_mtim
#define CTIME st_ctim
#endif

/* Nobody locks the table. The checksum reveals an entry that two launchers have written at once. */
struct entry {
  struct stamp stamp;
  unsigned char digest[DIGEST_BYTES];
  uint64_t crc;
};

/* Room for 65,536 files in 5 MB. */
enum { BUCKETS = 16384, WAYS = 4 };

static int table = -1;
static double bytes_left = RECORD_HASHED_MAX_BYTES;

void begin_hashing(double max_bytes) {
  table = -1;
  bytes_left = max_bytes;
}

static double in_ms(struct timespec time) { return (double)time.tv_sec * 1e3 + (double)time.tv_nsec / 1e6; }

struct stamp stamp_of(const struct stat *file) {
  return (struct stamp){(double)file->st_dev, (uint64_t)file->st_ino, (double)file->st_size, in_ms(file->MTIME),
                        in_ms(file->CTIME)};
}

bool has_time_of_kernel(const struct stat *file) { return file->CTIME.tv_nsec % 10000000 != 0; }

enum file_system file_system_of(int folder, const char *name, const struct stat *file) {
  static dev_t device = (dev_t)-1;
  static enum file_system kind;
  if (file->st_dev == device) return kind;
  device = file->st_dev;
  kind = UNLISTED;
#ifdef __linux__
  static const uint32_t LIVE_TYPES[] = LIVE_FILE_SYSTEMS;
  struct statfs system;
  int fd = openat(folder, name, O_PATH | O_CLOEXEC);
  bool is_known = fd >= 0 && fstatfs(fd, &system) == 0;
  if (fd >= 0) close(fd);
  if (is_known && (uint32_t)system.f_type == OVERLAY_FILE_SYSTEM) kind = MIXED;
  for (size_t i = 0; is_known && i < sizeof LIVE_TYPES / sizeof *LIVE_TYPES; i++)
    if (LIVE_TYPES[i] == (uint32_t)system.f_type) kind = system.f_flags & ST_RDONLY ? MIXED : LIVE;
#else
  (void)folder, (void)name;
#endif
  return kind;
}

/* Whether every change after `now_ms` will give the file another stamp. Mirrors src/base/files/settled.ts. */
static bool has_settled(const struct stat *file, uint32_t period, double now_ms) {
  struct stamp stamp = stamp_of(file);
  if (!has_time_of_kernel(file) && period == WITH_TIME_OF_KERNEL) return false;
  /* Several links may read a build's fresh objects within two seconds. With this period, the file system is known to be local. */
  bool is_worth_keeping = file->st_size >= LARGE_FILE_BYTES || period == WITH_ANY_TIME;
  if (has_time_of_kernel(file) && is_worth_keeping) return stamp.ctime_ms < now_ms - FINE_GRANULE_MS;
  return stamp.ctime_ms < now_ms - TIMESTAMP_GRANULE_MS;
}

/* An entry of another period looks damaged. */
static uint64_t crc_of(const struct entry *entry, uint32_t period) {
  return crc32_of(period == WITH_TIME_OF_KERNEL ? WITH_ANY_TIME : period, (const unsigned char *)entry, offsetof(struct entry, crc));
}

/* Fills in the digest, unless the file no longer has the entry's stamp. Sets the checksum only if the entry may be kept. */
static bool read_digest(int folder, const char *name, uint32_t period, struct entry *entry) {
  static unsigned char chunk[65536];
  bytes_left -= entry->stamp.size;
  double began_ms = wall_time_ms();
  int fd = bytes_left < 0 ? -1 : openat(folder, name, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
  if (fd < 0) return false;
  struct sha256 hash = begin_sha256();
  for (ssize_t count; (double)hash.length < entry->stamp.size && (count = read(fd, chunk, sizeof chunk)) > 0;)
    add_to_sha256(&hash, chunk, (size_t)count);
  struct stat file;
  bool is_whole = fstat(fd, &file) == 0 && (double)hash.length == entry->stamp.size;
  close(fd);
  if (!is_whole) return false;
  end_sha256(&hash, entry->digest);
  if (has_settled(&file, period, began_ms)) entry->crc = crc_of(entry, period);
  struct stamp after = stamp_of(&file);
  return memcmp(&after, &entry->stamp, sizeof after) == 0;
}

bool find_digest(int folder, const char *name, const struct stamp *stamp, uint32_t period, unsigned char *digest) {
  struct rlimit limit; /* A write beyond `ulimit -f` would end the launcher. */
  if (table < 0 && getrlimit(RLIMIT_FSIZE, &limit) == 0 && limit.rlim_cur == RLIM_INFINITY)
    table = open(in_state_directory(DIGESTS_NAME), O_RDWR | O_CLOEXEC);
  struct entry bucket[WAYS] = {0};
  uint32_t place = crc32_of(0, (const unsigned char *)stamp, offsetof(struct stamp, size));
  off_t offset = (off_t)(place % BUCKETS * sizeof bucket);
  if (pread(table, bucket, sizeof bucket, offset) < 0) return false;
  size_t way = WAYS;
  for (size_t at = 0; at < WAYS; at++) {
    if (memcmp(&bucket[at].stamp, stamp, sizeof *stamp) == 0 && bucket[at].crc == crc_of(&bucket[at], period))
      return memcpy(digest, bucket[at].digest, DIGEST_BYTES);
    bool is_spent = bucket[at].crc == 0 || memcmp(&bucket[at].stamp, stamp, offsetof(struct stamp, size)) == 0;
    if (is_spent) way = at;
  }
  if (way == WAYS) way = (size_t)getpid() % WAYS;
  struct entry entry = {.stamp = *stamp};
  if (!read_digest(folder, name, period, &entry)) return false;
  bool is_kept = entry.crc == 0 || pwrite(table, &entry, sizeof entry, offset + (off_t)(way * sizeof entry)) > 0;
  return is_kept && memcpy(digest, entry.digest, DIGEST_BYTES);
}

bool has_digest(int folder, const char *name, const struct stat *file, const unsigned char *digest) {
  unsigned char found[DIGEST_BYTES];
  struct stamp stamp = stamp_of(file);
  /* The system's headers often have the round times of the image that it was installed from. */
  bool is_any_time_proof = !has_time_of_kernel(file) && file_system_of(folder, name, file) == LIVE;
  uint32_t period = is_any_time_proof ? WITH_ANY_TIME : WITH_TIME_OF_KERNEL;
  return find_digest(folder, name, &stamp, period, found) && memcmp(found, digest, DIGEST_BYTES) == 0;
}
