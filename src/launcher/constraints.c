#include "platform.h"

#include "constraints.h"

#include <sched.h>
#include <string.h>
#include <sys/resource.h>
#ifdef __linux__
#include <sys/syscall.h>
#include <unistd.h>
#endif

#include "constants.h"
#include "crc32.h"
#include "descriptors.h"

/* make and Node.js raise their limits of the stack and of open files, so those differ within every build. */
static const int LIMITS[] = {RLIMIT_AS, RLIMIT_CPU, RLIMIT_DATA, RLIMIT_FSIZE};

static uint32_t add(uint32_t crc, const void *bytes, size_t count) { return crc32_of(crc, bytes, count); }

static uint32_t checksum_of_others(void) {
  uint32_t crc = 0;
  for (size_t i = 0; i < sizeof LIMITS / sizeof *LIMITS; i++) {
    struct rlimit limit = {0};
    getrlimit(LIMITS[i], &limit);
    crc = add(crc, &limit.rlim_cur, sizeof limit.rlim_cur);
  }
#ifdef __linux__
  cpu_set_t cores;
  CPU_ZERO(&cores);
  sched_getaffinity(0, sizeof cores, &cores);
  const char *cgroups = system_text("/proc/self/cgroup");
  crc = add(add(crc, &cores, sizeof cores), cgroups, strlen(cgroups));
  long io_priority = syscall(SYS_ioprio_get, 1 /* IOPRIO_WHO_PROCESS */, 0);
  crc = add(crc, &io_priority, sizeof io_priority);
  int policy = sched_getscheduler(0);
#elif defined PRIO_DARWIN_PROCESS
  int policy = getpriority(PRIO_DARWIN_PROCESS, 0); /* Set by `taskpolicy -b`. */
#else
  int policy = 0;
#endif
  return add(crc, &policy, sizeof policy);
}

void put_constraints(struct bytes *hello) {
  put_u8(hello, FACT_CONSTRAINTS);
  put_u32(hello, (uint32_t)getpriority(PRIO_PROCESS, 0));
  put_u32(hello, checksum_of_others());
}
