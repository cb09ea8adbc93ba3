#include "cores.h"

#include <errno.h>
#include <sched.h>
#include <signal.h>
#include <sys/time.h>

#include "../../../launcher/monotonic.h"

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
  for_each_thread(release);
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
