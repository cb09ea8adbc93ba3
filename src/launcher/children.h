/* Child processes run for the agent, with the user's terminal and permissions. Their output is captured on request. */
#pragma once

#include "platform.h"

#ifndef _WIN32
#include <poll.h>
#endif

#include "constants.h"

enum stream_use { INHERIT, SEND, DISCARD };

struct run {
  uint32_t number;
  enum stream_use out, err;
  char **argv;
  /* NAME=value sets, NAME unsets. */
  char **env;
  /* The file to run in place of argv[0], or NULL. */
  char *executable;
};

/* Starts a child. Returns 0 or an errno. */
int start_child(const struct run *run);

/* Sends SIGTERM, and later SIGKILL if needed. The exit is reported like any other. */
void kill_child(uint32_t number);

#ifndef _WIN32
struct rusage;

/* A build's spawner may have a child on every core. */
enum { CHILDREN_MAX = 256 };

/* Our environment with these changes: NAME=value sets, NAME unsets. The array is new; the strings are not copied. */
char **changed_environment(char **changes);

/* Whether a variable is set in our environment, or by one of these changes. */
bool is_set_after(const char *name, char **changes);

/* Reports a child's exit to the agent. Returns false if the connection is lost. */
bool report_end(uint32_t number, int status, const struct rusage *usage);

/*
 * Call `poll_children` before polling and `serve_children` after. The latter returns false if the connection is lost.
 */
enum { CHILDREN_POLL_MAX = 1 + 2 * CHILDREN_MAX };
nfds_t poll_children(struct pollfd *fds);
bool serve_children(void);

/* Reaps the adopted processes that have exited. Call this only while no child runs. */
void reap_orphans(void);
#endif

/*
 * If the final step (the child that inherits both output streams) was started, waits for it and returns true with its
 * status.
 */
bool await_last_step(int *wait_status);

/* The signal that ended the last child, not counting those that we killed; 0 if it exited. POSIX only. */
int last_child_signal(void);

/*
 * Whether orphaned descendants are reparented to us instead of to PID 1, which may never reap them in a container.
 * Enabled when the first child starts, and disabled before exec.
 */
void adopt_orphans(bool yes);

/* Kills all children and waits for them. */
void kill_children(void);
