/* What each system call means for a command. */
#pragma once

#include "command.h"

enum last_link { FOLLOW_LINK, KEEP_LINK };

enum action {
  /* rules.c has the reason for each of these calls. A failure of a CHECKED one may be a sign of trouble. */
  IGNORED = 1, CHECKED,
  /* With a path. FIND learns only what kind of thing is there, and CHANGE and TOUCH keep the contents. */
  FIND, EXAMINE, READ_ATTRIBUTES, OPEN, EXECUTE, CREATE, REMOVE, CHANGE, TOUCH, TRUNCATE, RENAME, LINK, LIST,
  /* With descriptors. */
  READ, MAP, WRITE_BYTES, WRITE_PARTS, WRITE_AT, TRANSFER, CONTROL_DEVICE, CONTROL_FILE, POLL, SELECT,
  /* Others. */
  FORK, CLONE, CLONE3, SIGNAL, ON_PROCESS, SOCKET, CONNECT, SEND, COUNT_CORES, CHOOSE_CORES, LOCK, DEBUG, SET_UP_RING, ENTER_RING, UNMAP, END_PROCESS
};

/* The position of an argument, counted from 1. 0 if the call has none. */
typedef unsigned char position;

struct rule {
  enum action action;
  /* Without a path, the call is about the descriptor itself. For ON_PROCESS, `fd` has a process ID. */
  position fd, path;
  /* Those of `open` or `renameat2`, or else AT_ flags. */
  position flags;
  enum last_link last;
  /* The target of a rename, a link or a transfer. */
  position second_fd, second_path;
  /* The times that TOUCH sets. */
  position times;
};

/* NULL for any other call, which ends the observation. */
const struct rule *rule_for(uint64_t number);
