/* The processes and threads of a command. */
#pragma once

#include "rules.h"

#include <sys/uio.h>

struct thread {
  pid_t id;
  /* It runs a launcher, whose own reads are no inputs. */
  bool is_launcher, has_untraced_children;
  /* Whether the answer to its next query about standard input has no effect. */
  bool ignores_stdin_query;
  /* The call that it is in, and the entries that this names. `rule` is NULL if the call is of no interest. */
  bool is_in_call;
  /* Whether that call tells or passes on the cores that the thread may run on. */
  bool call_uses_cores, is_bound;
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

/* Ends the observation if it fails. */
void read_memory(const struct thread *thread, uint64_t address, void *to, size_t count);

/* Adds the thread if it is new. The pointer is valid until another one is forgotten. */
struct thread *thread_of(pid_t id);
void forget_thread(struct thread *thread);

bool is_traced_thread(pid_t id);

/* What follows the ID in a path such as /proc/12/fd. NULL for any other path. */
const char *within_process(const char *path, pid_t *process);

/* The rest keeps the tracer and the threads on one core while they stop very often. */

/* Call this when a thread is about to make a system call. `rule` may be NULL. */
void note_call_for_cores(struct thread *thread, const struct rule *rule);

/* Call this before a thread is resumed. */
void bind_to_own_core(struct thread *thread);

/* Put this around each wait. Only then does a timer release the threads, so that those which compute for long spread out again. */
void set_waiting(bool yes);

/* Call this before the tracer exits, or waits for the node. */
void release_cores(void);
