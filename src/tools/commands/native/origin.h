/* Why make or ninja has started the command. */
#ifndef HG_ORIGIN_H
#define HG_ORIGIN_H

enum origin {
  RULE,
  TEST_OR_INSTALL,
  /* make's `$(shell …)`, a shell that only starts a compiler, or a compile outside make and ninja. */
  NO_RULE
};

/* Also sets `command.build_directories`. */
enum origin find_origin(void);

#endif
