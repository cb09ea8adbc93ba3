/*
 * A sandbox process confines itself, then waits for a compiler to exec. The slow work (fork, namespaces, and mounts,
 * which wait for other CPUs) is thus done before a compile arrives.
 */
#pragma once

#include "../launcher/platform.h"

#include <sys/resource.h>

#include "messages.h"

/* A sandbox's descriptors. The supervisor keeps its own above RESERVED_FILES to avoid collisions. */
enum {
  FILE_COMMANDS = 3,
  FILE_READY = 4,
  FILE_PREDECESSOR = 5,
  FILE_STORE = 6,
  FILE_FIRST_FOREIGN = 7,
  RESERVED_FILES = 16,
};

/* Memory shared between a sandbox and the supervisor. */
struct shared {
  struct failure failure;
  /* Resources used for setup, which do not count towards the compile. */
  struct rusage spent;
  /* Set once the supervisor has closed its reference to the predecessor's namespace. */
  volatile int predecessor_left;
};

struct sandbox_init {
  /* Whether to use namespaces. Otherwise the sandbox is a plain child process in `folder`. */
  int confined;
  const char *folder;
  const char *disk_options;
  int standard[3];
  int commands;
  int ready;
  /* The mount namespace of the previous sandbox with this number, or -1. */
  int predecessor;
  /* The content-addressed store's directory, or -1. */
  int store;
  /* The client's pool or 0, and the body of the command that names it. */
  uint32_t pool;
  char *view, *view_end;
  uint32_t number;
  struct shared *shared;
};

/* The maximum size of a frame's body. */
extern size_t frame_max;

/* The sandbox process's main function. It execs the compiler or exits. */
void sandbox_main(const struct sandbox_init *init);
