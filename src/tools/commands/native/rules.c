#include "rules.h"

#include <linux/audit.h>
#include <sys/syscall.h>

#include "../../../observer/system-calls.h"

#if CAN_OBSERVE
#ifdef __x86_64__
const uint32_t OWN_ARCHITECTURE = AUDIT_ARCH_X86_64;
#else
const uint32_t OWN_ARCHITECTURE = AUDIT_ARCH_AARCH64;
#endif

/* Older headers lack these. */
enum { NR_IO_URING_SETUP = 425, NR_IO_URING_ENTER = 426 };
enum { NR_CLONE3 = 435, NR_CLOSE_RANGE = 436, NR_FACCESSAT2 = 439, NR_EPOLL_PWAIT2 = 441, NR_FCHMODAT2 = 452 };

/* clang-format off */
/* Memory, threads, signal handlers, clocks, identities, and descriptors that are open already. */
static const int HARMLESS_CALLS[] = {
  SYS_close, SYS_rt_sigprocmask, SYS_rt_sigaction, SYS_rt_sigreturn, SYS_brk, SYS_mprotect, SYS_munmap, SYS_lseek, SYS_fstat,
  SYS_futex, SYS_madvise, SYS_mremap, SYS_msync, SYS_mincore, SYS_mlock, SYS_munlock, SYS_membarrier, SYS_memfd_create,
  SYS_get_mempolicy, SYS_getcwd, SYS_fchdir, SYS_ppoll, SYS_pselect6, SYS_epoll_create1, SYS_epoll_ctl, SYS_epoll_pwait,
  NR_EPOLL_PWAIT2, SYS_eventfd2, SYS_signalfd4, SYS_timerfd_create, SYS_timerfd_settime, SYS_timer_create, SYS_timer_settime,
  SYS_timer_delete, SYS_setitimer, SYS_getitimer, SYS_sigaltstack, SYS_rt_sigsuspend, SYS_rt_sigtimedwait, SYS_rt_sigpending,
  SYS_sched_yield, SYS_sched_getparam, SYS_sched_getscheduler, SYS_sched_get_priority_max,
  SYS_sched_get_priority_min, SYS_getpriority, SYS_setpriority, SYS_getcpu, SYS_set_robust_list, SYS_set_tid_address,
  SYS_rseq, SYS_prctl, SYS_gettid, SYS_exit, SYS_exit_group, SYS_restart_syscall, SYS_prlimit64, SYS_getrlimit, SYS_setrlimit,
  SYS_sysinfo, SYS_uname, SYS_getrusage, SYS_times, SYS_pipe2, SYS_socketpair, SYS_shutdown, SYS_getsockname,
  SYS_getpeername, SYS_getsockopt, SYS_setsockopt, SYS_dup, SYS_dup3, NR_CLOSE_RANGE, SYS_wait4, SYS_waitid,
  SYS_getpid, SYS_getppid, SYS_getpgid, SYS_setpgid,
  SYS_getsid, SYS_getuid, SYS_geteuid, SYS_getgid, SYS_getegid, SYS_getresuid, SYS_getresgid, SYS_setresuid, SYS_setresgid,
  SYS_getgroups, SYS_capget, SYS_getrandom, SYS_clock_gettime, SYS_clock_getres, SYS_gettimeofday, SYS_nanosleep,
  SYS_clock_nanosleep, SYS_umask, SYS_fadvise64, SYS_readahead, SYS_fstatfs, SYS_fsync, SYS_fdatasync, SYS_fgetxattr,
  SYS_flistxattr,
#ifdef __x86_64__
  SYS_poll, SYS_select, SYS_epoll_create, SYS_epoll_wait, SYS_pipe, SYS_dup2, SYS_arch_prctl, SYS_getpgrp, SYS_time, SYS_alarm,
  SYS_pause,
#endif
};

static const struct rule RULES[] = {
  [SYS_readlinkat] = {FIND, 1, 2, .last = KEEP_LINK}, [SYS_chdir] = {FIND, .path = 1}, [SYS_statfs] = {FIND, .path = 1},
  [SYS_newfstatat] = {EXAMINE, 1, 2, .flags = 4}, [SYS_statx] = {EXAMINE, 1, 2, .flags = 3},
  [SYS_faccessat] = {EXAMINE, 1, .path = 2}, [NR_FACCESSAT2] = {EXAMINE, 1, 2, .flags = 4},
  [SYS_getxattr] = {EXAMINE, .path = 1}, [SYS_lgetxattr] = {EXAMINE, .path = 1, .last = KEEP_LINK},
  [SYS_listxattr] = {EXAMINE, .path = 1}, [SYS_llistxattr] = {EXAMINE, .path = 1, .last = KEEP_LINK},
  [SYS_openat] = {OPEN, 1, 2, .flags = 3}, [SYS_execve] = {EXECUTE, .path = 1}, [SYS_execveat] = {EXECUTE, 1, 2, .flags = 5},
  [SYS_mkdirat] = {CREATE, 1, 2, .last = KEEP_LINK}, [SYS_mknodat] = {CREATE, 1, 2, .last = KEEP_LINK},
  [SYS_symlinkat] = {CREATE, 2, 3, .last = KEEP_LINK}, [SYS_unlinkat] = {REMOVE, 1, 2, .last = KEEP_LINK},
  [SYS_fchmod] = {CHANGE, .fd = 1}, [SYS_fchmodat] = {CHANGE, 1, .path = 2}, [NR_FCHMODAT2] = {CHANGE, 1, 2, .flags = 4},
  [SYS_fchown] = {CHANGE, .fd = 1}, [SYS_fchownat] = {CHANGE, 1, 2, .flags = 5}, [SYS_utimensat] = {TOUCH, 1, 2, .flags = 4},
  [SYS_fsetxattr] = {CHANGE, .fd = 1}, [SYS_setxattr] = {CHANGE, .path = 1},
  [SYS_truncate] = {TRUNCATE, .path = 1}, [SYS_ftruncate] = {TRUNCATE, .fd = 1}, [SYS_fallocate] = {TRUNCATE, .fd = 1},
  [SYS_renameat] = {RENAME, 1, 2, 0, KEEP_LINK, 3, 4}, [SYS_renameat2] = {RENAME, 1, 2, 5, KEEP_LINK, 3, 4},
  [SYS_linkat] = {LINK, 1, 2, 5, KEEP_LINK, 3, 4}, [SYS_getdents64] = {LIST, .fd = 1},
  [SYS_read] = {READ, .fd = 1}, [SYS_pread64] = {READ, .fd = 1}, [SYS_readv] = {READ, .fd = 1}, [SYS_preadv] = {READ, .fd = 1},
  [SYS_recvfrom] = {READ, .fd = 1}, [SYS_mmap] = {MAP, .fd = 5}, [SYS_write] = {WRITE_BYTES, .fd = 1}, [SYS_sendto] = {SEND, .fd = 1},
  [SYS_writev] = {WRITE_PARTS, .fd = 1}, [SYS_pwrite64] = {WRITE_AT, .fd = 1}, [SYS_pwritev] = {WRITE_AT, .fd = 1},
  [SYS_copy_file_range] = {TRANSFER, 1, .second_fd = 3}, [SYS_splice] = {TRANSFER, 1, .second_fd = 3},
  [SYS_sendfile] = {TRANSFER, 2, .second_fd = 1}, [SYS_ioctl] = {CONTROL_DEVICE, .fd = 1}, [SYS_fcntl] = {CONTROL_FILE, .fd = 1},
  [SYS_clone] = {.action = CLONE}, [NR_CLONE3] = {.action = CLONE3}, [SYS_kill] = {.action = SIGNAL},
  [SYS_tkill] = {.action = SIGNAL}, [SYS_tgkill] = {.action = SIGNAL}, [SYS_socket] = {.action = SOCKET},
  [SYS_connect] = {.action = CONNECT}, [SYS_sched_getaffinity] = {.action = COUNT_CORES}, [SYS_flock] = {.action = LOCK},
  [SYS_sched_setaffinity] = {.action = CHOOSE_CORES},
  [SYS_ptrace] = {.action = DEBUG}, [NR_IO_URING_SETUP] = {.action = SET_UP_RING}, [NR_IO_URING_ENTER] = {ENTER_RING, .fd = 1},
#ifdef __x86_64__
  [SYS_readlink] = {FIND, .path = 1, .last = KEEP_LINK}, [SYS_stat] = {EXAMINE, .path = 1}, [SYS_access] = {EXAMINE, .path = 1},
  [SYS_lstat] = {EXAMINE, .path = 1, .last = KEEP_LINK}, [SYS_open] = {OPEN, .path = 1, .flags = 2}, [SYS_creat] = {OPEN, .path = 1},
  [SYS_mkdir] = {CREATE, .path = 1, .last = KEEP_LINK}, [SYS_symlink] = {CREATE, .path = 2, .last = KEEP_LINK},
  [SYS_unlink] = {REMOVE, .path = 1, .last = KEEP_LINK}, [SYS_rmdir] = {REMOVE, .path = 1, .last = KEEP_LINK},
  [SYS_chmod] = {CHANGE, .path = 1}, [SYS_chown] = {CHANGE, .path = 1}, [SYS_lchown] = {CHANGE, .path = 1, .last = KEEP_LINK},
  [SYS_utime] = {TOUCH, .path = 1}, [SYS_utimes] = {TOUCH, .path = 1}, [SYS_rename] = {RENAME, 0, 1, 0, KEEP_LINK, 0, 2},
  [SYS_link] = {LINK, 0, 1, 0, KEEP_LINK, 0, 2}, [SYS_getdents] = {LIST, .fd = 1}, [SYS_fork] = {.action = FORK},
  [SYS_vfork] = {.action = FORK},
#endif
};
/* clang-format on */

const struct rule *rule_for(uint64_t number) {
  static const struct rule OF_HARMLESS = {.action = HARMLESS};
  if (number < sizeof RULES / sizeof *RULES && RULES[number].action != 0) return &RULES[number];
  for (size_t i = 0; i < sizeof HARMLESS_CALLS / sizeof *HARMLESS_CALLS; i++)
    if ((uint64_t)HARMLESS_CALLS[i] == number) return &OF_HARMLESS;
  return NULL;
}
#else
const uint32_t OWN_ARCHITECTURE = 0;
const struct rule *rule_for(uint64_t number) { return (void)number, NULL; }
#endif
