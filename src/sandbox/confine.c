#include "confine.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "template.h"

/*
 * A seccomp filter for system calls that no compiler needs and that past kernel exploits have used. It is defence in
 * depth on top of the namespaces. The supervisor installs it once and runs inherit it at no cost.
 */
#if defined(__x86_64__)
#define FILTER_ARCH AUDIT_ARCH_X86_64
#elif defined(__aarch64__)
#define FILTER_ARCH AUDIT_ARCH_AARCH64
#elif defined(__arm__)
#define FILTER_ARCH AUDIT_ARCH_ARM
#elif defined(__riscv) && __riscv_xlen == 64
#define FILTER_ARCH AUDIT_ARCH_RISCV64
#endif

#ifdef FILTER_ARCH
/* clang-format off */
static const int REFUSED_CALLS[] = {
#ifdef SYS_socket
  SYS_socket, SYS_socketpair, SYS_connect, SYS_bind, SYS_listen,
#endif
#ifdef SYS_shmget /* Segments would outlive the run. */
  SYS_shmget, SYS_semget, SYS_msgget, SYS_mq_open,
#endif
  SYS_process_vm_writev, SYS_kcmp,
  SYS_add_key, SYS_request_key, SYS_keyctl,
  SYS_bpf, SYS_perf_event_open, SYS_userfaultfd, SYS_fanotify_init,
  SYS_io_setup, SYS_name_to_handle_at, SYS_open_by_handle_at,
  SYS_init_module, SYS_finit_module, SYS_delete_module, SYS_kexec_load, SYS_reboot, SYS_swapon, SYS_swapoff, SYS_acct,
  SYS_quotactl, SYS_setns, SYS_personality,
#ifdef SYS_io_uring_setup
  SYS_io_uring_setup, SYS_io_uring_enter, SYS_io_uring_register,
#endif
};
/* clang-format on */

#define REFUSED_COUNT (sizeof REFUSED_CALLS / sizeof REFUSED_CALLS[0])

static const int TRACING_CALLS[] = {SYS_ptrace, SYS_process_vm_readv};

/* Takes at most REFUSED_COUNT calls. */
static int refuse(const int *calls, size_t count) {
  struct sock_filter code[REFUSED_COUNT + 7], *next = code;
  *next++ = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, arch));
  *next++ = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, FILTER_ARCH, 0, (uint8_t)(count + 3)); /* A foreign ABI. */
  *next++ = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr));
  *next++ = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, 0x40000000, (uint8_t)(count + 1), 0); /* x32. */
  for (size_t index = 0; index < count; index += 1)
    *next++ = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, (uint32_t)calls[index], (uint8_t)(count - index), 0);
  *next++ = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
  *next++ = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EPERM);
  struct sock_fprog program = {.len = (unsigned short)(next - code), .filter = code};
  if (prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program, 0, 0) != 0 && errno != EINVAL) return -1; /* EINVAL: no seccomp. */
  return 0;
}

int filter_system_calls(void) { return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ? -1 : refuse(REFUSED_CALLS, REFUSED_COUNT); }
int forbid_tracing(void) { return refuse(TRACING_CALLS, sizeof TRACING_CALLS / sizeof TRACING_CALLS[0]); }
#else
int filter_system_calls(void) { return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); }
int forbid_tracing(void) { return 0; }
#endif

/* The UID and GID of `nobody`, which compiles run as when the node is root. */
#define NOBODY 65534

int runs_as_nobody;

int become_nobody(void) {
  return setgroups(0, NULL) != 0 || setresgid(NOBODY, NOBODY, NOBODY) != 0 || setresuid(NOBODY, NOBODY, NOBODY) != 0;
}

/* Whether root can open the root directory of another user's process, as the node must. */
static int reaches(pid_t pid) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/root", (int)pid);
  int folder = open(path, O_PATH | O_CLOEXEC);
  return folder >= 0 && close(folder) == 0;
}

int can_become_nobody(int with_root) {
  int done[2], failed = 1;
  if (geteuid() != 0 || pipe2(done, O_CLOEXEC) != 0) return 0;
  pid_t pid = fork();
  if (pid == 0) {
    failed = become_nobody();
    (void)!write(done[1], &failed, sizeof failed);
    pause();
  }
  close(done[1]);
  int can = pid > 0 && read(done[0], &failed, sizeof failed) == sizeof failed && !failed && (!with_root || reaches(pid));
  if (pid > 0) kill(pid, SIGKILL), waitpid(pid, NULL, 0);
  close(done[0]);
  return can;
}

struct failure fail(uint32_t step) {
  return (struct failure){.step = step, .error = errno};
}

static int write_file(const char *path, const char *text) {
  int file = open(path, O_WRONLY | O_CLOEXEC);
  if (file < 0) return -1;
  ssize_t written = write(file, text, strlen(text));
  close(file);
  return written == (ssize_t)strlen(text) ? 0 : -1;
}

/* Creates a user namespace that maps only our own user and group. */
static int enter_user_namespace(void) {
  char users[64], groups[64];
  snprintf(users, sizeof users, "%u %u 1", (unsigned)geteuid(), (unsigned)geteuid());
  snprintf(groups, sizeof groups, "%u %u 1", (unsigned)getegid(), (unsigned)getegid());
  if (unshare(CLONE_NEWUSER) != 0) return -1;
  if (write_file("/proc/self/setgroups", "deny") != 0 && errno != ENOENT) return -1;
  return write_file("/proc/self/uid_map", users) == 0 && write_file("/proc/self/gid_map", groups) == 0 ? 0 : -1;
}

/*
 * Pivots to a new root with the host's tree at /host and mount points for the template, the overlay stubs (/stubs), a
 * sandbox's root (/cell) and its masked directories (/own).
 */
static int enter_private_root(void) {
  /* Host unmounts must propagate to us, or the disk would stay busy. */
  if (mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL) != 0) return -1;
  if (mount("hybridgrid", "/tmp", "tmpfs", MS_NOSUID | MS_NODEV, "mode=0755,size=1m") != 0) return -1;
  if (mkdir("/tmp/host", 0755) != 0 || mkdir("/tmp/template", 0755) != 0 || mkdir("/tmp/cell", 0755) != 0) return -1;
  if (mkdir("/tmp/stubs", 0755) != 0 || mkdir("/tmp/own", 0755) != 0) return -1;
  if (chdir("/tmp") != 0 || syscall(SYS_pivot_root, ".", "host") != 0) return -1;
  return chdir("/");
}

/* Moves this process into new mount, network, IPC and UTS namespaces. */
static struct failure unshare_namespaces(void) {
  int shared = CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWIPC | CLONE_NEWUTS;
  if (geteuid() == 0 && unshare(shared) == 0) return (struct failure){.step = STEP_NONE};
  /* Other users, and usually root in a container, need a user namespace for that. */
  if (enter_user_namespace() != 0) return fail(STEP_USER_NAMESPACE);
  runs_as_nobody = 0; /* `nobody` is not mapped in it. */
  return unshare(shared) == 0 ? (struct failure){.step = STEP_NONE} : fail(STEP_NAMESPACES);
}

struct failure confine(void) {
  /* Best effort: make the OOM killer choose compiles before the user's processes. */
  (void)!write_file("/proc/self/oom_score_adj", "900");
  watch_mounts();
  struct failure failure = unshare_namespaces();
  if (failure.step != STEP_NONE) return failure;
  if (enter_private_root() != 0) return fail(STEP_MOUNT_ROOT);
  if (make_template() != 0) return fail(STEP_EXPOSE);
  if (filter_system_calls() != 0) return fail(STEP_FILTER);
  return failure;
}
