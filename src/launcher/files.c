#include "files.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "constants.h"
#include "crc32.h"
#include "file-paths.h"
#include "text.h"

struct pending {
  char *path, *temporary_path;
};

static struct pending pending[LAUNCHER_FILES_MAX];
static int pending_count;
static const char *committed[LAUNCHER_FILES_MAX]; /* The paths of the previous commit. */
static int committed_count;
static int open_file = -1; /* The current file, until it is complete. */
static uint64_t remaining;
static char *temporaries[LAUNCHER_TEMPORARIES_MAX];
static int temporary_count;

static int close_file(void) {
  int fd = open_file;
  open_file = -1;
  return close(fd) == 0 || errno == EINTR ? 0 : errno; /* NFS reports a full disk on close. */
}

int begin_file(const char *path, uint32_t mode, uint64_t size) {
  char *temporary_path;
  int error = create_temporary(path, mode, &temporary_path, &open_file);
  if (open_file < 0) return error;
  pending[pending_count++] = (struct pending){text("%s", path), temporary_path};
  remaining = size;
  return error != 0 || size > 0 ? error : close_file();
}

static int write_to_file(const unsigned char *bytes, size_t count) {
  while (count > 0) {
    ssize_t written = write(open_file, bytes, (unsigned)count);
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return written < 0 ? errno : ENOSPC;
    bytes += written;
    count -= (size_t)written;
    remaining -= (uint64_t)written;
  }
  return 0;
}

int add_to_file(const unsigned char *bytes, size_t count) {
  int error = write_to_file(bytes, count);
  return error == 0 && count > 0 && remaining == 0 ? close_file() : error;
}

/* Checksums the very bytes that it writes, because the source file may be corrupt or change meanwhile. */
static int copy_rest(int from, uint32_t expected) {
  static unsigned char chunk[65536];
  uint32_t crc = 0;
  while (remaining > 0) {
    ssize_t count = read(from, chunk, (unsigned)(remaining < sizeof chunk ? remaining : sizeof chunk));
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return count < 0 ? errno : EIO;
    crc = crc32_of(crc, chunk, (size_t)count);
    int error = write_to_file(chunk, (size_t)count);
    if (error != 0) return error;
  }
  return crc == expected ? close_file() : EIO;
}

int copy_to_file(const char *path, uint32_t crc) {
  int from = -1;
  uint64_t size = 0;
  int error = open_to_read(path, &from, &size);
  if (error == 0) error = size != remaining ? EIO : copy_rest(from, crc);
  if (from >= 0) close(from);
  return error;
}

uint64_t file_bytes_remaining(void) { return remaining; }

static bool was_committed(const char *path) {
  for (int i = 0; i < committed_count; i++) {
    if (strcmp(committed[i], path) == 0) return true;
  }
  return false;
}

/* Compilers also remove the old output while they work, but the build may already be reading a file of the previous commit. */
int commit_files(void) {
  for (int i = 0; i < pending_count; i++) {
    int error = replace_file(pending[i].temporary_path, pending[i].path, was_committed(pending[i].path));
    if (error != 0) return error;
    pending[i].temporary_path = NULL;
  }
  for (int i = 0; i < pending_count; i++) committed[i] = pending[i].path;
  committed_count = pending_count;
  pending_count = 0;
  return 0;
}

void drop_files(void) {
  if (open_file >= 0) close_file();
  for (int i = 0; i < pending_count; i++) {
    if (pending[i].temporary_path != NULL) remove_temporary(pending[i].temporary_path);
  }
  pending_count = 0;
  remaining = 0;
}

bool has_room_for_file(void) { return pending_count < LAUNCHER_FILES_MAX; }

bool add_temporary(char *path) {
  if (temporary_count == LAUNCHER_TEMPORARIES_MAX) return false;
  temporaries[temporary_count++] = path;
  return true;
}

void remove_temporaries(void) {
  while (temporary_count > 0) remove_temporary(temporaries[--temporary_count]);
}
