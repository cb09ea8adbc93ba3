#include "threads.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "verdict.h"

enum { THREADS_MAX = 512 };
static struct thread threads[THREADS_MAX];
static size_t thread_count;

void read_memory(const struct thread *thread, uint64_t address, void *to, size_t count) {
  if (process_vm_readv(thread->id, &(struct iovec){to, count}, 1, &(struct iovec){(void *)(uintptr_t)address, count}, 1, 0) != (ssize_t)count)
    give_up("unobservable", "a program whose memory cannot be read");
}

static struct thread *find_thread(pid_t id) {
  for (size_t i = 0; i < thread_count; i++)
    if (threads[i].id == id) return &threads[i];
  return NULL;
}

bool is_traced_thread(pid_t id) { return find_thread(id) != NULL; }

const char *within_process(const char *path, pid_t *process) {
  char *rest = NULL;
  if (strncmp(path, "/proc/", strlen("/proc/")) == 0 && isdigit((unsigned char)path[strlen("/proc/")]))
    *process = (pid_t)strtol(path + strlen("/proc/"), &rest, 10);
  return rest;
}

struct thread *thread_of(pid_t id) {
  struct thread *known = find_thread(id);
  if (known != NULL) return known;
  if (thread_count == THREADS_MAX) give_up("too-large", "");
  threads[thread_count] = (struct thread){.id = id, .known_fd = -1};
  return &threads[thread_count++];
}

void forget_thread(struct thread *thread) { *thread = threads[--thread_count]; }

void for_each_thread(void (*visit)(struct thread *)) {
  for (size_t i = 0; i < thread_count; i++) visit(&threads[i]);
}
