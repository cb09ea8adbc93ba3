/* Why make or ninja has started the command. */
#ifndef HG_ORIGIN_H
#define HG_ORIGIN_H

#include "command.h"

#include "../../../launcher/wire.h"

enum origin {
  RULE,
  TEST_OR_INSTALL,
  /* make's `$(shell …)`. */
  SHELL_FUNCTION,
  /* A compile outside make and ninja. */
  NO_RULE
};

/* Also sets `command.build_directories`. */
enum origin find_origin(void);

/* A process's arguments (`cmdline`) or variables (`environ`), each of which ends with a NUL. */
struct fields strings_of(pid_t process, const char *file);

#endif
