/* Parses the launcher's command line. */
#pragma once

#include "platform.h"

struct call {
  /* The compiler as the caller named it: gcc, /usr/bin/gcc. */
  const char *tool;
  /* Absolute path of the real compiler. */
  char *compiler;
  /* The compiler's argv[0] if its behaviour depends on that; otherwise NULL. */
  char *called_path;
  /* The compiler's arguments, NULL-terminated. */
  char **args;
  /* Called as `hgbuild cc ...`: a node is started if none runs. */
  bool by_hgbuild;
  /* Whether to report on stderr where the compile ran. */
  bool announces_place;
  /* A third-party wrapper started it (follow/follow.c), so the recursion guard does not keep it from the agent. */
  bool is_followed;
  /* `called_path` is the relative path of a C compiler, which the agent can run it by. */
  bool is_relative;
};

/*
 * Runs the program that a wrapper stands for, untouched, if the caller has passed an argv[0] of its own. Drivers derive
 * their mode and their directories from that name. Returns in all other cases.
 */
void exec_if_renamed(char **argv);

/* The arguments of `hgbuild` if they describe a build rather than a single compile; otherwise NULL. */
char **build_arguments(char **argv);

/* Parses the command line. For anything but a single compile, execs another program or exits with an error. */
struct call read_call(char **argv);

/* The command line of the real compiler. */
char **compiler_argv(const struct call *call);

/* The arguments of hgbuild.js that start a node and then repeat this call; NULL if the call starts no node. */
char **node_arguments(const struct call *call, char **argv);

/* Execs `node dist/hgbuild.js` with these arguments. Returns only if they are NULL, or Node or hgbuild.js is missing. */
void exec_node(char **args);
