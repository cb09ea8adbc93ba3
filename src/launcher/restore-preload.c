#include "restore-preload.h"

#ifdef __linux__

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "constants.h"
#include "program-file.h"
#include "text.h"

/* The library's loader, from the file beside it (src/cli/wrappers/preload.ts). NULL if that cannot be read. */
static const char *loader_of(const char *library) {
  static char record[2 * PATH_MAX];
  FILE *file = fopen(text("%.*s" LOADER_FILE, (int)(base_name(library) - library), library), "re");
  if (file == NULL) return NULL;
  const char *loader = fgets(record, sizeof record, file);
  fclose(file);
  return loader;
}

bool restore_preload(const char *tool) {
  const char *library = getenv(PRELOAD_VARIABLE), *others = getenv("LD_PRELOAD");
  const char *loader = library == NULL ? NULL : loader_of(library);
  if (loader == NULL) return false;
  /* Inside another root, the wrappers stand for the compilers outside, so the tool is better off without them too. */
  if (!is_loadable(library, loader) || (others != NULL && strstr(others, library) != NULL)) return true;
  char line[SHEBANG_MAX_BYTES];
  const char *interpreter = interpreter_of(line, tool);
  if (!can_preload(interpreter == NULL ? tool : interpreter, loader)) return false;
  return setenv("LD_PRELOAD", others == NULL ? library : text("%s:%s", others, library), 1) == 0;
}

void restore_preload_for_script(const char *program) {
  char line[SHEBANG_MAX_BYTES];
  if (interpreter_of(line, program) != NULL) restore_preload(program);
}

#else

void restore_preload_for_script(const char *program) { (void)program; }

bool restore_preload(const char *tool) {
  (void)tool;
  return false;
}

#endif
