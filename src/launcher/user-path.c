#include "user-path.h"

#include <stdlib.h>
#include <string.h>

#include "text.h"
#include "wrapper-record.h"

#ifdef _WIN32
#define DELIMITER ";"
#define SLASH "\\"
#define compare_paths _stricmp
#else
#define DELIMITER ":"
#define SLASH "/"
#define compare_paths strcmp
#endif

/* The `/…` at the end of `…compilers…/path-0123abcd/…`; NULL for any other string. */
static const char *below_tree(const char *entry) {
  static const char TREE[] = SLASH "path-";
  enum { DIGITS = 8 };
  const char *at = strstr(entry, "compilers");
  while (at != NULL && (at = strstr(at, TREE)) != NULL) {
    at += sizeof TREE - 1;
    if (strspn(at, "0123456789abcdef") == DIGITS && at[DIGITS] == *SLASH) return at + DIGITS;
  }
  return NULL;
}

/* The directory that a PATH entry mirrors; NULL if the entry is not a mirror. */
static char *mirrored_directory(const char *entry) {
  const char *below = below_tree(entry);
  if (below == NULL || below[1] == '\0') return NULL;
#ifdef _WIN32
  /* `\C\msys` mirrors `C:\msys`, and `\server\share` mirrors `\\server\share`. */
  if (below[2] == '\0') return text("%c:\\", below[1]);
  return below[2] == '\\' ? text("%c:%s", below[1], below + 2) : text("\\%s", below);
#else
  return text("%s", below);
#endif
}

/* An absolute spelling without `.`, `..` or redundant slashes, for comparisons only. */
static char *normalized(const char *directory) {
  const char *at = absolute(text("%s", *directory == '\0' ? "." : directory));
  if (at == NULL) return text("%s", directory);
  char *result = reallocate(NULL, strlen(at) + 2), *end = result;
  for (size_t length; *at != '\0'; at += length + (at[length] != '\0')) {
    length = strcspn(at, SLASH);
    if (length == 2 && memcmp(at, "..", 2) == 0) {
      while (end > result && *--end != *SLASH) continue;
    } else if (length > 1 || (length == 1 && *at != '.')) {
      *end++ = *SLASH;
      memcpy(end, at, length);
      end += length;
    }
  }
  *end = '\0';
  return result;
}

static char *first_entry(const char *path) { return text("%.*s", (int)strcspn(path, DELIMITER), path); }

/* NULL after the last entry. */
static const char *next_entry(const char *path) {
  const char *delimiter = strchr(path, *DELIMITER);
  return delimiter == NULL ? NULL : delimiter + 1;
}

static bool is_same_directory(const char *one, const char *other) { return compare_paths(normalized(one), normalized(other)) == 0; }

static bool is_listed(const char *directory, const char *path) {
  while (path != NULL && !is_same_directory(first_entry(path), directory)) path = next_entry(path);
  return path != NULL;
}

/* Whether `directory` is the first entry of `later` other than a mirror. */
static bool comes_next(const char *directory, const char *later) {
  while (later != NULL && mirrored_directory(first_entry(later)) != NULL) later = next_entry(later);
  return later != NULL && is_same_directory(first_entry(later), directory);
}

/*
 * Whether a program has removed this mirror's real directory from `path`. The sign of that is another mirror of the same
 * tree that still precedes its directory. A PATH that a build has made from a wrapper's location has no such pair.
 */
static bool was_removed(const char *mirror, const char *path) {
  if (is_listed(mirrored_directory(mirror), path)) return false;
  size_t tree_length = (size_t)(below_tree(mirror) - mirror);
  for (; path != NULL; path = next_entry(path)) {
    char *real = strncmp(path, mirror, tree_length) == 0 ? mirrored_directory(first_entry(path)) : NULL;
    if (real != NULL && comes_next(real, next_entry(path))) return true;
  }
  return false;
}

bool is_in_removed_mirror(const char *path, const char *wrapper) {
  if (path == NULL || below_tree(path) == NULL || base_name(wrapper) == wrapper) return false;
  char *mirror = text("%.*s", (int)(base_name(wrapper) - wrapper - 1), wrapper);
  return mirrored_directory(mirror) != NULL && was_removed(mirror, path) && is_listed(mirror, path);
}

char *without_wrappers(const char *path) {
  if (path == NULL || below_tree(path) == NULL) return NULL;
  char *kept = NULL;
  for (const char *rest = path; rest != NULL; rest = next_entry(rest)) {
    char *entry = first_entry(rest), *real = mirrored_directory(entry), *earlier = kept;
    if (real != NULL && (comes_next(real, next_entry(rest)) || is_listed(real, earlier) || was_removed(entry, path))) continue;
    kept = text("%s%s%s", earlier == NULL ? "" : earlier, earlier == NULL ? "" : DELIMITER, real == NULL ? entry : real);
    free(earlier);
  }
  return kept;
}
