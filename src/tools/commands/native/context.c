#include "context.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>
#include <unistd.h>
#ifdef __x86_64__
#include <cpuid.h>
#endif

#include "../../../launcher/text.h"

enum { SHORT_DIGEST_LENGTH = 16 };
static struct bytes items;
static size_t count;

/* The items leave this machine, and a value may be a password. Without the command's name, nobody can check a guess. */
static void add(const char *input, const char *value) {
  struct sha256 hash = begin_sha256();
  add_text(&hash, command.name.hex);
  add_text(&hash, input);
  add_text(&hash, value);
  char *item = text("%s=%.*s", input, SHORT_DIGEST_LENGTH, end_key(&hash).hex);
  put(&items, &item, sizeof item);
  count++;
}

static bool has_terminal(void) {
  int fd = open("/dev/tty", O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
  return fd >= 0 && close(fd) == 0;
}

/* Adds a part of a fact by itself, so that runs which differ in one part prove nothing about the others. */
static const char *with_part(const char *all, const char *input, const char *value) {
  add(input, value);
  return text("%s%s ", all, value);
}

static const char *limits(void) {
  const char *all = "";
  struct rlimit limit;
  for (int resource = 0; resource < RLIM_NLIMITS && getrlimit(resource, &limit) == 0; resource++)
    all = with_part(all, text("mlimit%d", resource), text("%llu %llu", (unsigned long long)limit.rlim_cur, (unsigned long long)limit.rlim_max));
  return all;
}

static const char *privileges(void) {
  static gid_t groups[65536]; /* The kernel's limit. */
  struct __user_cap_data_struct sets[2] = {{0}};
  syscall(SYS_capget, &(struct __user_cap_header_struct){_LINUX_CAPABILITY_VERSION_3, 0}, sets);
  const char *member_of = text("%u", getgid());
  for (int i = getgroups(sizeof groups / sizeof *groups, groups); i > 0; i--) member_of = text("%s %u", member_of, groups[i - 1]);
  const char *all = with_part("", "muser", text("%u", getuid()));
  all = with_part(all, "mcapabilities", text("%x %x", sets[0].effective, sets[1].effective));
  return with_part(all, "mgroups", member_of);
}

static const char *priority(void) {
  const char *all = with_part("", "mniceness", text("%d", getpriority(PRIO_PROCESS, 0)));
  return with_part(all, "mscheduler", text("%ld", syscall(SYS_sched_getscheduler, 0)));
}

/* The model and its features, which a program can learn without a system call. */
static const char *processor(void) {
#ifdef __x86_64__
  unsigned basic[4] = {0}, extended[4] = {0};
  __cpuid(1, basic[0], basic[1], basic[2], basic[3]);
  __cpuid_count(7, 0, extended[0], extended[1], extended[2], extended[3]);
  return text("%x %x %x %x %x", basic[0], basic[2], basic[3], extended[1], extended[2]);
#else
  return text("%lx %lx", getauxval(AT_HWCAP), getauxval(AT_HWCAP2));
#endif
}

void find_context(void) {
  static const char *const OURS[] = BUILD_VARIABLES;
  for (char **variable = environ; *variable != NULL; variable++) {
    char *value = text("%s", *variable), *name = strsep(&value, "=");
    if (value == NULL || matches_any(name, OURS) || is_wrapper_path(value)) continue; /* A plain build has none of these. */
    if (is_of_session(name)) add(text("v%s", name), value);
  }
  struct utsname system = {0};
  struct sysinfo memory = {0};
  uname(&system), sysinfo(&memory);
  add("mhost", text("%s %s", system.nodename, system.domainname));
  add("mkernel", text("%s %s", system.release, system.version));
  add("mprocessor", processor());
  add("mmemory", text("%lu %u", memory.totalram, memory.mem_unit));
  add("mlimits", limits());
  add("mpriority", priority());
  add("mprivileges", privileges());
  add("mterminal", has_terminal() ? "yes" : "no");
  add("mstdin", isatty(STDIN_FILENO) ? "terminal" : "other");
  qsort(items.at, count, sizeof(char *), by_text);
  put(&items, &(char *){NULL}, sizeof(char *));
}

char *const *context_items(void) { return (char *const *)(void *)items.at; }

static bool is_item_of(const char *item, const char *input) { return strncmp(item, input, strlen(input)) == 0 && item[strlen(input)] == '='; }

const char *state_in_context(const char *input) {
  for (char *const *item = context_items(); *item != NULL; item++)
    if (is_item_of(*item, input)) return *item + strlen(input) + 1;
  return NULL;
}

static bool is_among(const char *item, struct fields inputs) {
  while (inputs.at < inputs.end && !inputs.bad)
    if (is_item_of(item, take_text(&inputs))) return true;
  return false;
}

bool has_context(struct fields ignored, const char *digest) {
  struct sha256 hash = begin_sha256();
  for (char *const *item = context_items(); *item != NULL; item++)
    if (!is_among(*item, ignored)) add_text(&hash, *item);
  return strcmp(end_key(&hash).hex, digest) == 0;
}
