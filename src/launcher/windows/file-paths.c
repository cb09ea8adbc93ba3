#include "../file-paths.h"

#include <errno.h>
#include <fcntl.h>
#include <io.h>
#include <windows.h>

#include "../text.h"
#include "wide.h"

static int last_error(void) {
  switch (GetLastError()) {
  case ERROR_FILE_NOT_FOUND:
  case ERROR_PATH_NOT_FOUND: return ENOENT;
  case ERROR_DISK_FULL: return ENOSPC;
  case ERROR_ACCESS_DENIED:
  case ERROR_SHARING_VIOLATION: return EACCES;
  default: return EIO;
  }
}

static int open_as(const char *path, DWORD access, DWORD sharing, DWORD creation, int *fd) {
  HANDLE file = CreateFileW(wide(path), access, sharing, NULL, creation, FILE_ATTRIBUTE_NORMAL, NULL);
  if (file == INVALID_HANDLE_VALUE) return last_error();
  *fd = _open_osfhandle((intptr_t)file, _O_BINARY | _O_NOINHERIT);
  return *fd < 0 ? EMFILE : 0;
}

/* Only a regular, writable file may be replaced. */
static bool is_replaceable(const char *path) {
  DWORD attributes = GetFileAttributesW(wide(path));
  DWORD others = FILE_ATTRIBUTE_DIRECTORY | FILE_ATTRIBUTE_DEVICE | FILE_ATTRIBUTE_READONLY | FILE_ATTRIBUTE_REPARSE_POINT;
  return attributes == INVALID_FILE_ATTRIBUTES || (attributes & others) == 0;
}

int create_temporary(const char *path, uint32_t mode, char **temporary_path, int *fd) {
  static unsigned number;
  (void)mode; /* Permissions are inherited from the directory. */
  if (!is_replaceable(path)) return EINVAL;
  *temporary_path = text("%s.hg-%lu-%u.tmp", path, (unsigned long)GetCurrentProcessId(), number++);
  return open_as(*temporary_path, GENERIC_WRITE, 0, CREATE_NEW, fd);
}

int open_to_read(const char *path, int *fd, uint64_t *size) {
  int error = open_as(path, GENERIC_READ, FILE_SHARE_READ | FILE_SHARE_DELETE, OPEN_EXISTING, fd);
  if (error == 0) *size = (uint64_t)_filelengthi64(*fd);
  return error;
}

int replace_file(const char *temporary_path, const char *path, bool is_atomic) {
  (void)is_atomic;
  return MoveFileExW(wide(temporary_path), wide(path), MOVEFILE_REPLACE_EXISTING) ? 0 : last_error();
}

void remove_temporary(const char *path) { DeleteFileW(wide(path)); }
