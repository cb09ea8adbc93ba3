#include "local-slot.h"

#include "platform.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "agent-socket.h"
#include "descriptors.h"
#include "constants.h"
#include "fallback.h"
#include "monotonic.h"
#include "signals.h"
#include "text.h"

#ifdef __APPLE__
#define st_mtim st_mtimespec
#endif

enum {
  POLL_MS = 25,
  /* Stopped compilers are counted once per this many polls. */
  POLLS_PER_STOPPED_COUNT = 40
};

/* The number that follows a label in a file of /proc or /sys, or -1. */
static int64_t system_number(const char *path, const char *label) {
  const char *at = strstr(system_text(path), label);
  long long number;
  return at != NULL && sscanf(at + strlen(label), "%lld", &number) == 1 ? number : -1;
}

/* The core count, limited by CPU affinity and the cgroup's quota. */
static int usable_cores(void) {
  long cores = sysconf(_SC_NPROCESSORS_ONLN);
#ifdef __linux__
  cpu_set_t own;
  if (sched_getaffinity(0, sizeof own, &own) == 0) cores = CPU_COUNT(&own);
  long quota, period;
  bool shares = sscanf(system_text("/sys/fs/cgroup/cpu.max"), "%ld %ld", &quota, &period) == 2 && period > 0;
  if (shares && (quota + period - 1) / period < cores) cores = (quota + period - 1) / period;
#endif
  return cores < 1 ? 1 : (int)cores;
}

/* Whether there is memory for another compiler. True if unknown. */
static bool has_memory(void) {
  int64_t available = system_number("/proc/meminfo", "MemAvailable:") * 1024;
  int64_t limit = system_number("/sys/fs/cgroup/memory.max", "");
  if (limit >= 0) {
    int64_t used =
        system_number("/sys/fs/cgroup/memory.current", "") - system_number("/sys/fs/cgroup/memory.stat", "\ninactive_file");
    if (available < 0 || limit - used < available) available = limit - used;
  }
  return available < 0 || available >= LOCAL_MEMORY_MIN_BYTES;
}

/* Opens the lock file, or returns -1. Its directory must be private, or another user could lock it and stall us. */
static int open_slots(void) {
  const char *temporary = getenv("TMPDIR");
  char *folder = text("%s/hybridgrid-%ju", temporary == NULL || *temporary == '\0' ? "/tmp" : temporary, (uintmax_t)geteuid());
  struct stat info;
  bool made = mkdir(folder, 0700) == 0 || errno == EEXIST;
  if (!made || lstat(folder, &info) < 0 || !S_ISDIR(info.st_mode) || info.st_uid != geteuid() || (info.st_mode & 077) != 0)
    return -1;
  int low = open(text("%s/slots", folder), O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
  /* Stays open across exec, clear of the low descriptors. */
  int fd = low < 0 ? -1 : fcntl(low, F_DUPFD, KEPT_DESCRIPTOR_MIN);
  if (low >= 0) close(low); /* Before locking: closing any descriptor of the file releases its locks. */
  return fd;
}

/* POSIX record locks survive exec and are not inherited by children. */
static struct flock slot_lock(int slot) {
  return (struct flock){.l_type = F_WRLCK, .l_whence = SEEK_SET, .l_start = slot, .l_len = 1};
}

static bool lock_slot(int fd, int slot) {
  struct flock lock = slot_lock(slot);
  if (fcntl(fd, F_SETLK, &lock) < 0) return false;
  futimens(fd, NULL); /* Signals progress to waiting launchers. */
  return true;
}

/* Counts slots whose compilers are stopped (Ctrl-Z, a debugger): they use no core and may never exit. */
static int count_stopped(int fd, int count) {
  int stopped = 0;
#ifdef __linux__
  for (int slot = 0; slot < count; slot++) {
    struct flock lock = slot_lock(slot);
    if (fcntl(fd, F_GETLK, &lock) < 0 || lock.l_type == F_UNLCK || lock.l_pid <= 0) continue;
    char path[64];
    snprintf(path, sizeof path, "/proc/%ld/stat", (long)lock.l_pid);
    const char *name_end = strrchr(system_text(path), ')');
    if (name_end != NULL && (name_end[2] == 'T' || name_end[2] == 't')) stopped++;
  }
#else
  (void)fd;
  (void)count;
#endif
  return stopped;
}

static bool lock_any(int fd, int count) {
  if (lock_slot(fd, 0)) return true; /* One compiler may always run, however low memory is. */
  if (!has_memory()) return false;
  for (int slot = 1; slot < count; slot++) {
    if (lock_slot(fd, slot)) return true;
  }
  return false;
}

/* Returns false if the agent is heard from first. */
static bool wait_for_slot(int fd) {
  int count = usable_cores() + LOCAL_SLOTS_EXTRA;
  int stopped = 0;
  int64_t progress_at = now_ms();
  struct stat before, now;
  if (fstat(fd, &before) < 0) return true;
  for (int polls = 1; !lock_any(fd, count + stopped); polls++) {
    struct pollfd agent = {.fd = agent_fd(), .events = POLLIN};
    if (wait_for(&agent, agent.fd < 0 ? 0 : 1, POLL_MS) > 0) return false;
    if (polls % POLLS_PER_STOPPED_COUNT == 0) stopped = count_stopped(fd, count + stopped);
    if (fstat(fd, &now) < 0) break;
    if (memcmp(&now.st_mtim, &before.st_mtim, sizeof now.st_mtim) != 0) progress_at = now_ms();
    before = now;
    if (now_ms() - progress_at < LOCAL_PATIENCE_MS) continue;
    futimens(fd, NULL); /* Restarts the other waiters' timeouts, so that only one proceeds. */
    break;
  }
  return true;
}

bool take_local_slot(char *const *args) {
  static bool may_run;
  int fd = may_run || needs_no_slot(args) ? -1 : open_slots();
  may_run = fd < 0 || wait_for_slot(fd);
  if (!may_run) close(fd);
  return may_run;
}
