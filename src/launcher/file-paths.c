#include "file-paths.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "constants.h"
#include "descriptors.h"
#include "text.h"

/*
 * Only a symlink or a writable file may be replaced. Compilers differ in what they do with anything else, such as a
 * read-only file. Sets the mode to 0 if the path does not exist.
 */
static int check_target(const char *path, struct stat *existing) {
  existing->st_mode = 0;
  if (lstat(path, existing) < 0) return errno == ENOENT ? 0 : errno;
  if (!S_ISREG(existing->st_mode)) return S_ISLNK(existing->st_mode) ? 0 : EINVAL;
  return faccessat(AT_FDCWD, path, W_OK, AT_EACCESS) == 0 || errno == ENOENT ? 0 : errno;
}

static bool is_written_into(uint32_t mode, const struct stat *existing) {
  uint32_t keeps = existing->st_size == 0 ? KEEPS_RIGHTS | KEEPS_RIGHTS_IF_EMPTY : KEEPS_RIGHTS;
  return S_ISREG(existing->st_mode) && (mode & keeps) != 0;
}

/* Copies the existing file's mode. Fails if that file has another owner, leaving it to the compiler. */
static int preserve_permissions(int fd, const struct stat *existing) {
  struct stat made;
  if (fstat(fd, &made) < 0) return errno;
  if (made.st_uid != existing->st_uid || made.st_gid != existing->st_gid) return EPERM;
  return fchmod(fd, existing->st_mode & 07777) == 0 ? 0 : errno;
}

int create_temporary(const char *path, uint32_t mode, char **temporary_path, int *fd) {
  static unsigned number;
  struct stat existing;
  int error = check_target(path, &existing);
  if (error != 0) return error;
  int folder = (int)(base_name(path) - path);
  do { /* A launcher in another container may have the same PID and share the directory. */
    *temporary_path = text("%.*s.hg-%ld-%u.tmp", folder, path, (long)getpid(), number++);
    *fd = private_descriptor(open(*temporary_path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode & 0777));
    if (*fd < 0 && errno == EEXIST) free(*temporary_path);
  } while (*fd < 0 && errno == EEXIST);
  if (*fd < 0) return errno;
  return is_written_into(mode, &existing) ? preserve_permissions(*fd, &existing) : 0;
}

int open_to_read(const char *path, int *fd, uint64_t *size) {
  struct stat file;
  *fd = private_descriptor(open(path, O_RDONLY | O_CLOEXEC));
  if (*fd < 0 || fstat(*fd, &file) < 0) return errno;
  *size = (uint64_t)file.st_size;
  return 0;
}

/* Renaming over a file makes ext4 flush the new one at once (auto_da_alloc), which costs a millisecond for a large object. */
int replace_file(const char *temporary_path, const char *path, bool is_atomic) {
  if (!is_atomic) unlink(path); /* If this fails, rename reports why. */
  return rename(temporary_path, path) < 0 ? errno : 0;
}

void remove_temporary(const char *path) {
  if (unlink(path) == 0) return;
  int fd = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
  DIR *folder = fd < 0 ? NULL : fdopendir(fd);
  if (folder == NULL) return;
  for (struct dirent *entry; (entry = readdir(folder)) != NULL;) unlinkat(fd, entry->d_name, 0);
  closedir(folder);
  rmdir(path);
}
