/* Turns the system calls of a command into its inputs and effects. */
#ifndef HG_CALLS_H
#define HG_CALLS_H

#include "rules.h"

#include <sys/uio.h>

struct thread {
  pid_t id;
  /* It runs a launcher, whose own reads are no inputs. */
  bool is_launcher, has_untraced_children;
  /* The call that it is in, unless `rule` is NULL, and the entries that this names. */
  const struct rule *rule;
  uint64_t args[6];
  struct entry *first, *second;
  /* The descriptor that it has just used, or -1, and its file. */
  int known_fd;
  struct stat known_file;
  /* The stream that it is writing to, or 0. */
  int stream;
};

/* 0 if the call has no such argument. */
static inline uint64_t argument(const struct thread *thread, position at) { return at == 0 ? 0 : thread->args[at - 1]; }

/* Call this when a thread has stopped before or after a system call. */
void handle_call(struct thread *thread);

#endif
