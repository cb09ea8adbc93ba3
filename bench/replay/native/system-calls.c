/*
 * Makes the C library report the simulated machine's cores and CPU times. The launcher and the sandbox are static
 * programs, so this is linked into them with `--wrap` instead of being preloaded.
 */
#include "machine.h"

#include <errno.h>
#include <sched.h>
#include <spawn.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>

__typeof__(wait4) __real_wait4;
__typeof__(getrusage) __real_getrusage;
__typeof__(posix_spawnp) __real_posix_spawnp;

enum { CHILDREN_MAX = 1024 };
static struct child {
  pid_t pid;
  double started_ms;
} children[CHILDREN_MAX];
static int is_sandbox;

/* The sandbox changes its root, so it has to open the state first. */
__attribute__((constructor)) static void prepare(void) {
  is_sandbox = strcmp(program_invocation_short_name, "sandbox") == 0;
  if (is_sandbox) machine();
}

static struct child *find_child(pid_t pid) {
  for (int index = 0; index < CHILDREN_MAX; index++)
    if (children[index].pid == pid) return &children[index];
  return NULL;
}

static void set_cpu_time(struct rusage *usage, double ms) {
  long long micros = ms > 0 ? ms * 1000 : 0;
  usage->ru_utime = (struct timeval){micros / 1000000, micros % 1000000};
  usage->ru_stime = (struct timeval){0, 0};
}

int __wrap_posix_spawnp(pid_t *pid, const char *file, const posix_spawn_file_actions_t *actions,
                        const posix_spawnattr_t *attributes, char *const argv[], char *const env[]) {
  int error = __real_posix_spawnp(pid, file, actions, attributes, argv, env);
  struct child *unused = find_child(0);
  if (error == 0 && unused != NULL) *unused = (struct child){*pid, cpu_clock_ms()};
  return error;
}

/* The sandbox calls this just before it runs a compiler, and subtracts the result from that of wait4. */
int __wrap_getrusage(int who, struct rusage *usage) {
  int result = __real_getrusage(who, usage);
  if (is_sandbox) set_cpu_time(usage, cpu_clock_ms());
  return result;
}

pid_t __wrap_wait4(pid_t wanted, int *status, int options, struct rusage *usage) {
  pid_t pid = __real_wait4(wanted, status, options, usage);
  if (pid <= 0 || usage == NULL) return pid;
  struct child *child = find_child(pid);
  if (child != NULL) {
    set_cpu_time(usage, cpu_clock_ms() - child->started_ms);
    child->pid = 0;
  } else if (is_sandbox) set_cpu_time(usage, cpu_clock_ms());
  return pid;
}

int __wrap_sched_getaffinity(pid_t pid, size_t size, cpu_set_t *set) {
  (void)pid;
  CPU_ZERO_S(size, set);
  for (int core = 0; core < machine()->cores; core++) CPU_SET_S(core, size, set);
  return 0;
}
