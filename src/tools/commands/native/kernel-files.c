#include "kernel-files.h"

#include <fnmatch.h>
#include <string.h>

#include "../../../launcher/text.h"
#include "streams.h"
#include "verdict.h"

/* The files that a command may open, as shell patterns. Each makes the result depend on an input, or has a reason why not. */
static const struct {
  const char *pattern, *input;
} FILES[] = {
  /* Always the same. */
  {"/dev/null", NULL}, {"/dev/zero", NULL}, {"/proc/sys/kernel/ngroups_max", NULL},
  /* Random bytes that reach an output make two runs differ. So do addresses. */
  {"/dev/urandom", NULL}, {"/dev/random", NULL}, {"/proc/self/maps", NULL},
  /* The context says whether it can be opened. Reading or writing it ends the observation. */
  {"/dev/tty", NULL},
  /* The command's own descriptors, arguments and settings. */
  {"/proc/self/fd", NULL}, {"/proc/self/fd/*", NULL}, {"/proc/self/cmdline", NULL}, {"/proc/self/coredump_filter", NULL},
  /* The context has the processor, the kernel and the amount of memory. */
  {"/proc/self/auxv", NULL}, {"/proc/version_signature", NULL}, {"/proc/meminfo", NULL},
  /* libselinux and runtimes look here for their other files. The text is new in every container. */
  {"/proc/filesystems", NULL}, {"/proc/cgroups", NULL}, {"/proc/self/cgroup", NULL}, {"/proc/self/mountinfo", NULL}, {"/proc/self/mounts", NULL},
  /* Allocators and runtimes size their heaps and thread pools by these. */
  {"/proc/sys/vm/*", NULL}, {"/sys/kernel/mm/*", NULL}, {"/sys/fs/cgroup/*", NULL},
  /* It decides only whether a library refuses weak digests, and a failure is not cached. */
  {"/proc/sys/crypto/fips_enabled", NULL},
  {"/sys/devices/system/cpu*", "c"}, {"/sys/devices/system/node*", "c"},
  /* Java reads the second for the time of the boot. Its counters differ in any two runs. */
  {"/proc/cpuinfo", "h"}, {"/proc/stat", "h"},
};

/* Processes, terminals and control groups have new names in every run or session. The command finds only its own. */
bool is_kernel_input(const char *path) {
  return within_process(path, &(pid_t){0}) == NULL && !matches_any(path, (const char *[]){"/dev/pts/*", "/sys/fs/cgroup/*/*", NULL});
}

/* glibc's malloc reads these only if threads happen to run at the same time, so a key must not depend on whether it has. */
void note_allocator_files(void) {
  resolve(0, "/sys/devices/system/cpu/online", FOLLOW_LINK);
  resolve(0, "/proc/sys/vm/overcommit_memory", FOLLOW_LINK);
}

void check_kernel_file(const struct entry *entry, bool is_written) {
  const char *rest = within_process(entry->path, &(pid_t){0}), *path = rest == NULL ? entry->path : text("/proc/self%s", rest);
  bool is_own_stream = entry->now.error == 0 && is_stream(&entry->now.stat);
  if (entry->now.error != 0 && is_kernel_input(entry->path)) return;
  if (is_written && rest == NULL && has_type(&entry->now, S_IFREG)) give_up("writes-elsewhere", path);
  for (size_t i = 0; i < sizeof FILES / sizeof *FILES; i++) {
    if (fnmatch(FILES[i].pattern, path, 0) != 0) continue;
    if (FILES[i].input != NULL) note_fact(FILES[i].input);
    return;
  }
  if (!is_own_stream) give_up("outside-input", path);
}
