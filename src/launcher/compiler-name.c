#include "compiler-name.h"

#include <string.h>

#include "text.h"
#include "constants.h"

static const char *const COMPILERS[] = C_COMPILER_NAMES;
static const char *const OTHER_COMPILERS[] = OTHER_COMPILER_NAMES;
static const char *const VARIANTS[] = {"posix", "win32", "mp", "devel", NULL};

/* The length without the optional `.exe` on Windows. */
static size_t name_length(const char *name) {
  size_t length = strlen(name);
#ifdef _WIN32
  if (length > 4 && _stricmp(name + length - 4, ".exe") == 0) return length - 4;
#endif
  return length;
}

/* Where the driver's own name begins, after any prefix. NULL if this is no compiler's name. */
static const char *find_driver(const char *name) {
  if (*name == '.') return NULL;
  for (const char *end = name + name_length(name);;) {
    const char *word = end;
    while (word > name && word[-1] != '-') word--;
    size_t length = (size_t)(end - word);
    if (is_listed_word(COMPILERS, word, length)) return word;
    bool is_version = length > 0 && strspn(word, "0123456789.") >= length;
    if (word == name || !(is_version || is_listed_word(VARIANTS, word, length))) return NULL;
    end = word - 1;
  }
}

bool is_other_compiler(const char *arg) { return is_listed_word(OTHER_COMPILERS, base_name(arg), name_length(base_name(arg))); }

bool is_wrapped_build_tool(const char *path) {
  static const char *const NAMES[] = WRAPPED_BUILD_TOOL_NAMES;
  return is_listed_word(NAMES, base_name(path), name_length(base_name(path)));
}

bool runs_commands(const char *path) {
  static const char *const NAMES[] = COMMAND_STARTER_NAMES;
  return is_listed_word(NAMES, base_name(path), name_length(base_name(path)));
}

bool is_workspace_wrapper(char *const *argv) {
  static const char *const FIRST_ARGS[] = {"--crate-name", "-vV", "-", NULL};
  if (argv[0] == NULL || argv[1] == NULL || argv[2] == NULL || looks_like_compiler(argv[0])) return false;
  return argv[0][0] != '-' && is_other_compiler(argv[1]) && is_listed_word(FIRST_ARGS, argv[2], strlen(argv[2]));
}

bool looks_like_compiler(const char *arg) { return find_driver(base_name(arg)) != NULL || is_other_compiler(arg); }

bool is_served(const char *path) {
  static const char *const NAMES[] = ANALYZER_NAMES;
  size_t length = name_length(base_name(path));
  while (length > 0 && strchr("-0123456789.", base_name(path)[length - 1]) != NULL) length--;
  return looks_like_compiler(path) || is_listed_word(NAMES, base_name(path), length);
}

/* An architecture may have a version or a byte order: armv7a, mipsel. */
static bool starts_with_architecture(const char *name) {
  static const char *const NAMES[] = ARCHITECTURES;
  static const char *const BYTE_ORDERS[] = {"", "eb", "el", "le", NULL};
  for (const char *const *each = NAMES; *each != NULL; each++) {
    if (strncmp(name, *each, strlen(*each)) != 0) continue;
    const char *rest = name + strlen(*each);
    if (strspn(rest, "0123456789_v") > 0 || is_listed_word(BYTE_ORDERS, rest, strcspn(rest, "-"))) return true;
  }
  return false;
}

bool has_target_triple(const char *arg) {
  const char *name = base_name(arg), *driver = find_driver(name);
  return driver != NULL && driver > name && strchr(name, '-') + 1 < driver && starts_with_architecture(name);
}

bool may_stay_relative(char *const *argv) {
  for (; *argv != NULL; argv++) {
    if (**argv == '@' || strstr(*argv, "-no-canonical-prefixes") != NULL) return true;
  }
  return false;
}
