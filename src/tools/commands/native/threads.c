#include "threads.h"

#include <ctype.h>
#include <errno.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>

#include "../../../launcher/monotonic.h"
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

/*
 * Keeps the tracer and the threads that it resumes on one core, while they stop very often. They take turns, so left to itself
 * the kernel keeps them on two cores, and wakes an idle one twice for each stop. In a virtual machine, that takes twenty times as
 * long as a switch on one core. The command never sees this: its threads are released before they ask for their cores or start
 * others.
 */

/* Threads are bound if this many stops have come within that time. */
enum { STOPS = 16, STOPS_MS = 3, BOUND_US = 10000 };

static cpu_set_t allowed, own;
static enum { UNKNOWN, FREE, BOUND, LEFT_ALONE } state;
static volatile sig_atomic_t is_due, is_waiting;

static void on_timer(int signal) {
  int error = errno;
  is_due = signal;
  if (is_waiting) release_cores();
  errno = error;
}

static void set_timer(long us) { setitimer(ITIMER_REAL, &(struct itimerval){{0, 0}, {0, us}}, NULL); }

static bool can_bind(void) {
  sigset_t alarm;
  sigemptyset(&alarm);
  sigaddset(&alarm, SIGALRM);
  if (sched_getaffinity(0, sizeof allowed, &allowed) < 0 || CPU_COUNT(&allowed) < 2) return false;
  struct sigaction action = {.sa_handler = on_timer, .sa_flags = SA_RESTART};
  return sigaction(SIGALRM, &action, NULL) == 0 && sigprocmask(SIG_UNBLOCK, &alarm, NULL) == 0;
}

static void release(struct thread *thread) {
  if (thread->is_bound) sched_setaffinity(thread->id, sizeof allowed, &allowed);
  thread->is_bound = false;
}

void release_cores(void) {
  if (state != BOUND) return;
  set_timer(0);
  is_due = 0;
  for (size_t i = 0; i < thread_count; i++) release(&threads[i]);
  sched_setaffinity(0, sizeof allowed, &allowed);
  state = FREE;
}

void set_waiting(bool yes) {
  is_waiting = yes;
  if (yes && is_due) release_cores();
}

static bool stops_often(void) {
  static double stopped_at[STOPS];
  static size_t count;
  double now = wall_time_ms(), *oldest = &stopped_at[count++ % STOPS], before = *oldest;
  *oldest = now;
  return now - before < STOPS_MS;
}

void note_call_for_cores(struct thread *thread, const struct rule *rule) {
  enum action action = rule == NULL ? IGNORED : rule->action;
  bool starts_thread = action == FORK || action == CLONE || action == CLONE3 || action == SET_UP_RING;
  thread->call_uses_cores = starts_thread || action == COUNT_CORES;
  if (thread->call_uses_cores) release(thread);
  bool asks_about_other = action == COUNT_CORES && (pid_t)thread->args[0] != 0 && (pid_t)thread->args[0] != thread->id;
  if (action == CHOOSE_CORES || asks_about_other) {
    release_cores();
    state = LEFT_ALONE;
  }
}

void bind_to_own_core(struct thread *thread) {
  if (state == UNKNOWN) state = can_bind() ? FREE : LEFT_ALONE;
  /* While the tracer has waited, the kernel may have moved it to an idle core. */
  int core = stops_often() && state == FREE ? sched_getcpu() : -1;
  if (core >= 0 && core < CPU_SETSIZE) {
    CPU_ZERO(&own);
    CPU_SET(core, &own);
    state = sched_setaffinity(0, sizeof own, &own) == 0 ? BOUND : LEFT_ALONE;
    if (state == BOUND) set_timer(BOUND_US);
  }
  if (state == BOUND && !thread->is_bound && !(thread->is_in_call && thread->call_uses_cores))
    thread->is_bound = sched_setaffinity(thread->id, sizeof own, &own) == 0;
}
