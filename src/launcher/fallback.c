#include "fallback.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "children.h"
#include "constants.h"
#include "fatal.h"
#include "files.h"
#include "switches.h"

#ifdef _WIN32
#include "windows/wide.h"
#define getenv variable /* The C library does not see the variables that the launcher has set. */
#endif

static const struct {
  const char *place, *error, *hint;
} MESSAGES[] = {
    [NO_NODE] = {"no-node", "no node answers on this machine",
                 "start one with `hybridgrid node start`; without --no-fallback it would have been compiled locally"},
    [NODE_LOST] = {"node-lost", "the node on this machine was lost during the compile",
                   "see `hybridgrid node logs`; without --no-fallback it would have been compiled locally"},
};

void clean_up(void) {
  kill_children();
  drop_files();
  remove_temporaries();
}

void prepare_fallback(const struct call *call, enum fallback_reason why) {
  clean_up();
  if (strcmp(call->compiler, NO_COMPILER) == 0)
    fatal(EXIT_FAILURE, "try again, and see `hybridgrid node logs`",
          "lost the connection to the local node; nothing was built for %s", getenv(TARGET_VARIABLE));
  if (is_off(getenv("HG_FALLBACK"))) fatal(EXIT_NO_FALLBACK, MESSAGES[why].hint, "%s", MESSAGES[why].error);
  if (call->announces_place && getenv("HG_QUIET") == NULL)
    fprintf(stderr, "[local %s] %s\n", MESSAGES[why].place, MESSAGES[why].error);
  fflush(stderr);
}

bool needs_no_slot(char *const *args) {
  bool names_file = false;
  for (; *args != NULL; args++) {
    if (strcmp(*args, "-") == 0 || strcmp(*args, "-E") == 0) return true;
    names_file |= (*args)[0] != '-';
  }
  return !names_file;
}
