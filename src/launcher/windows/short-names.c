#include "short-names.h"

#include <stdlib.h>
#include <string.h>
#include <windows.h>

#include "../text.h"
#include "wide.h"

char *with_long_name(char *path) {
  if (path == NULL || strchr(base_name(path), '~') == NULL) return path;
  wchar_t *wide_path = wide(path);
  DWORD size = GetLongPathNameW(wide_path, NULL, 0);
  wchar_t *expanded = reallocate(NULL, (size + 1) * sizeof *expanded);
  DWORD length = GetLongPathNameW(wide_path, expanded, size + 1);
  if (length > 0 && length <= size) path = text("%.*s%s", (int)(base_name(path) - path), path, base_name(narrow(expanded, NULL)));
  free(expanded);
  free(wide_path);
  return path;
}
