/* Finds the real compiler behind a wrapper. Windows wrappers are not links but copies that record their compilers. */
#include "../find-compiler.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <windows.h>

#include "../constants.h"
#include "../text.h"
#include "../user-path.h"
#include "../wire.h"
#include "../wrapper-record.h"
#include "short-names.h"
#include "wide.h"

enum { LENGTH_BYTES = 4, MARK_BYTES = sizeof WRAPPER_MARK - 1 };

static bool is_program(const char *path) {
  wchar_t *wide_path = wide(path);
  DWORD attributes = GetFileAttributesW(wide_path);
  free(wide_path);
  return attributes != INVALID_FILE_ATTRIBUTES && (attributes & FILE_ATTRIBUTE_DIRECTORY) == 0;
}

char *absolute(char *path) {
  wchar_t *wide_path = wide(path);
  DWORD size = GetFullPathNameW(wide_path, 0, NULL, NULL);
  wchar_t *full = reallocate(NULL, (size + 1) * sizeof *full);
  char *result = GetFullPathNameW(wide_path, size + 1, full, NULL) == 0 ? NULL : narrow(full, NULL);
  free(full);
  free(wide_path);
  return result;
}

const char *own_path(void) {
  static char *path;
  if (path != NULL) return path;
  DWORD size = 260, length;
  wchar_t *wide_path = NULL;
  do {
    size *= 2;
    wide_path = reallocate(wide_path, size * sizeof *wide_path);
    length = GetModuleFileNameW(NULL, wide_path, size);
  } while (length == size);
  path = with_long_name(narrow(wide_path, NULL));
  free(wide_path);
  return path;
}

static bool read_at(HANDLE file, int64_t at, void *bytes, size_t count) {
  LARGE_INTEGER position = {.QuadPart = at};
  DWORD got;
  return at >= 0 && SetFilePointerEx(file, position, NULL, FILE_BEGIN) && ReadFile(file, bytes, (DWORD)count, &got, NULL) &&
         got == count;
}

/* The NUL-terminated paths recorded in a wrapper, ending with an empty one. NULL if the file is not a wrapper. */
static char *record_of(const char *path) {
  wchar_t *wide_path = wide(path);
  HANDLE file = CreateFileW(wide_path, GENERIC_READ, FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE, NULL, OPEN_EXISTING,
                            0, NULL);
  free(wide_path);
  if (file == INVALID_HANDLE_VALUE) return NULL;
  unsigned char end[LENGTH_BYTES + MARK_BYTES];
  LARGE_INTEGER size = {0};
  char *names = NULL;
  GetFileSizeEx(file, &size);
  int64_t end_at = size.QuadPart - (int64_t)sizeof end;
  if (read_at(file, end_at, end, sizeof end) && memcmp(end + LENGTH_BYTES, WRAPPER_MARK, MARK_BYTES) == 0) {
    struct fields head = {end, end + LENGTH_BYTES, false};
    uint32_t length = take_u32(&head);
    if (length > 0 && length <= WRAPPER_RECORD_MAX_BYTES) {
      names = reallocate(NULL, length + 2);
      if (read_at(file, end_at - (int64_t)length, names, length)) names[length] = names[length + 1] = '\0';
      else names[0] = '\0';
    }
  }
  CloseHandle(file);
  return names;
}

/* `gcc` for `C:\mingw\bin\gcc.exe`. */
static char *plain_name(const char *path) {
  const char *name = base_name(path);
  size_t length = strlen(name);
  if (length > 4 && same_name(name + length - 4, ".exe")) length -= 4;
  return text("%.*s", (int)length, name);
}

char *wrapped_compiler(const char *path, const char *name) {
  char *names = record_of(path);
  if (names == NULL) return NULL;
  char *wanted = plain_name(name);
  for (char *each = names; *each != '\0'; each += strlen(each) + 1) {
    if (same_name(plain_name(each), wanted)) return each;
  }
  return names;
}

/*
 * Whether the path is listed in the recursion guard. Such a compiler is itself a wrapper (ccache, a script) and called
 * us back.
 */
static bool in_recursion_guard(const char *path) {
  for (char *guarded = variable(GUARD_VARIABLE); guarded != NULL && *guarded != '\0';) {
    size_t length = strcspn(guarded, ";");
    if (same_name(text("%.*s", (int)length, guarded), path)) return true;
    guarded += length + (guarded[length] == ';');
  }
  return false;
}

/*
 * The first match in PATH that is neither the launcher nor in the recursion guard; failing that, the first one in the
 * guard.
 */
static char *search_path(const char *name, bool skips_wrappers) {
  char *guarded = NULL, *path = variable("PATH");
  while (path != NULL && *path != '\0') {
    size_t length = strcspn(path, ";");
    char *candidate = text("%.*s\\%s.exe", (int)length, path, name);
    if (length > 0 && is_program(candidate)) {
      char *compiler = skips_wrappers ? wrapped_compiler(candidate, name) : NULL;
      bool is_removed = compiler != NULL && is_in_removed_mirror(variable("PATH"), candidate);
      if (compiler == NULL) compiler = absolute(candidate);
      bool fits = !skips_wrappers || (!is_removed && is_program(compiler) && !same_name(compiler, own_path()));
      if (fits && !(skips_wrappers && in_recursion_guard(compiler))) return compiler;
      if (fits && guarded == NULL) guarded = compiler;
    }
    path += length + (path[length] == ';');
  }
  return guarded;
}

char *find_in_path(const char *name) { return search_path(plain_name(name), false); }

/* Adds `.exe` if needed, as Windows does. */
static char *with_extension(const char *path) {
  char *with_exe = text("%s.exe", path);
  return is_program(path) ? text("%s", path) : is_program(with_exe) ? with_exe : NULL;
}

int why_not_runnable(const char *program) {
  if (base_name(program) != program) return with_extension(program) == NULL ? ENOENT : 0;
  return find_in_path(program) == NULL ? ENOENT : 0;
}

/* A wrapper can be called by any path, so its record identifies the compiler. */
char *find_fallback_compiler(const char *called_as) {
  char *wrapped = wrapped_compiler(own_path(), called_as);
  bool wants_next = wrapped == NULL || in_recursion_guard(wrapped) || is_in_removed_mirror(variable("PATH"), own_path());
  char *next = wants_next ? search_path(plain_name(called_as), true) : NULL;
  return next == NULL ? wrapped : next;
}

char *find_compiler(const char *called_as) {
  if (base_name(called_as) == called_as) return search_path(plain_name(called_as), true);
  char *path = with_extension(called_as);
  if (path == NULL) return NULL;
  char *wrapped = wrapped_compiler(path, with_long_name(path));
  return wrapped == NULL ? absolute(path) : wrapped;
}

/* The launcher is in the package's `dist`; a copy that serves as `hgbuild` records the launcher's path. */
char *package_folder(void) {
  char *launcher = wrapped_compiler(own_path(), "launcher");
  char *path = text("%s", launcher == NULL ? own_path() : launcher);
  for (int levels = 0; levels < 2; levels++) {
    const char *name = base_name(path);
    if (name == path) return NULL;
    path[name - path - 1] = '\0';
  }
  return path;
}
