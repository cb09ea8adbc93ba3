/*
 * The protocol between the node and the supervisor; mirrored in supervisor-messages.ts. Both come from one build on one
 * machine, so integers use native byte order.
 */
#pragma once

#include "../launcher/platform.h"

/* The maximum number of sandboxes: the slots of the largest node (SLOTS_MAX in limits.ts). */
#define SANDBOXES 1024

enum command {
  /* Creates a sandbox. With a pool, its body is the pool's mount options, the name of a view, and that view's list. */
  COMMAND_PREPARE = 1,
  /* Runs a compiler in a prepared sandbox. */
  COMMAND_RUN = 2,
  COMMAND_KILL = 3,
  /* One string: a host directory to expose in future sandboxes. */
  COMMAND_EXPOSE = 4,
  /* One string: a directory to mask in future sandboxes (see expose.h). */
  COMMAND_MASK = 5,
  /* Frees a pool that no sandbox uses any more. */
  COMMAND_CLOSE_POOL = 6,
};

/* The header of each frame from the node. `bytes` bytes follow, at most the supervisor's FRAME_BYTES argument. */
struct command_header {
  uint32_t bytes;
  uint32_t command;
  uint32_t sandbox;
  /* The number of a pool (see place.h), or 0. */
  uint32_t pool;
};

/* The body of COMMAND_RUN, followed by NUL-terminated strings: working directory, `argc` arguments, `envc` variables. */
struct run_header {
  uint64_t memory_bytes;
  uint64_t file_bytes;
  uint32_t wall_ms;
  uint32_t cpu_seconds;
  uint32_t processes;
  uint32_t open_files;
  uint32_t argc;
  uint32_t envc;
  /* Whether the sandbox's root contains a tree list. */
  uint32_t placing;
  /* Whether the sandbox was prepared before its compile arrived. Only then can it be outdated. */
  uint32_t spare;
  /* Whether the compile runs under the observer. */
  uint32_t observed;
  uint32_t reserved;
};

/* Where an observed compile's log is written. Mirrored in protocols/compile.ts. */
#define OBSERVER_LOG "/.hybridgrid-observed"

/* The tree list's path in the sandbox. It is removed before any file is placed. */
#define PLACE_LIST "/.hybridgrid-tree"

/*
 * The first character of each NUL-terminated entry. D: create a directory. I: create and enter it. F: a file name,
 * followed by its path in the store and its mtime in seconds. L: a symlink's path, followed by its target.
 */
enum { PLACE_FOLDER = 'D', PLACE_IN_FOLDER = 'I', PLACE_FILE = 'F', PLACE_LINK = 'L' };

/*
 * The same for the list of a view, whose entries all have an absolute path. A file's is followed by its name in the pool,
 * its path in the store (empty if the pool has it) and its mtime. Mounts come last.
 */
enum { VIEW_UNLINK = 'U', VIEW_REMOVE_FOLDER = 'R', VIEW_FOLDER = 'D', VIEW_FILE = 'F', VIEW_MOUNT = 'M' };

enum report { REPORT_READY = 1, REPORT_PREPARED = 2, REPORT_ENDED = 3 };

enum outcome { OUTCOME_EXITED = 0, OUTCOME_SIGNALLED = 1, OUTCOME_WALL_LIMIT = 2, OUTCOME_FAILED = 3 };

/* The step in which a system call failed. supervisor-messages.ts has the descriptions. */
enum step {
  STEP_NONE = 0,
  STEP_UNSUPPORTED,
  STEP_USER_NAMESPACE,
  STEP_NAMESPACES,
  STEP_MOUNT_ROOT,
  STEP_EXPOSE,
  STEP_FILTER,
  STEP_FORK,
  STEP_MAKE_SANDBOX,
  STEP_DROP_PRIVILEGES,
  STEP_REQUEST,
  STEP_ENTER_FOLDER,
  STEP_LIMIT,
  STEP_EXEC,
  STEP_LOST,
  STEP_PLACE_LIST,
  STEP_PLACE_FOLDER,
  STEP_PLACE_FILE,
  STEP_PLACE_LINK,
  /* The host changed since the sandbox was prepared, so a new one is needed. */
  STEP_OUTDATED,
  STEP_RESTRICT_FILES,
  STEP_POOL,
};

/* The supervisor's capabilities: placing input trees, masking directories, and restricting files with Landlock. */
enum { READY_TREES = 1, READY_MASKS = 2, READY_LANDLOCK = 4 };

/*
 * The only frame sent to the node. The compile's output follows REPORT_ENDED. `value` is the exit code, the signal, the
 * errno of `step`, the PID of a prepared sandbox, or the capabilities for REPORT_READY.
 */
struct report_frame {
  uint32_t report;
  uint32_t sandbox;
  uint32_t outcome;
  uint32_t value;
  uint32_t step;
  uint32_t stdout_bytes;
  uint32_t stderr_bytes;
  uint32_t reserved;
  uint64_t wall_micros;
  uint64_t user_micros;
  uint64_t system_micros;
  uint64_t max_rss_bytes;
};

struct failure {
  uint32_t step;
  int32_t error;
};
