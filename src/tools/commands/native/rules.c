#include "rules.h"

#include <sys/syscall.h>

#include "../../../observer/system-calls.h"

#if CAN_OBSERVE
/* Older headers lack these. */
enum { NR_IO_URING_SETUP = 425, NR_IO_URING_ENTER = 426 };
enum { NR_CLONE3 = 435, NR_CLOSE_RANGE = 436, NR_FACCESSAT2 = 439, NR_EPOLL_PWAIT2 = 441, NR_FCHMODAT2 = 452 };

#define IGNORE {.action = IGNORED}
#define CHECK {.action = CHECKED}

/* clang-format off */
/* What the kernel answers is an input, or ends the observation. The first rows are the exceptions, each with its reason. */
static const struct rule RULES[] = {
  /* The process's own memory. Without room, the C library tries `mmap` next, whose failure counts. */
  [SYS_brk] = IGNORE, [SYS_madvise] = IGNORE, [SYS_mremap] = IGNORE, [SYS_mincore] = IGNORE, [SYS_mlock] = IGNORE,
  [SYS_munlock] = IGNORE, [SYS_membarrier] = IGNORE, [SYS_get_mempolicy] = IGNORE, [SYS_pkey_alloc] = IGNORE,
  [SYS_pkey_free] = IGNORE,
  [SYS_mprotect] = CHECK, [SYS_pkey_mprotect] = CHECK, [SYS_memfd_create] = CHECK,

  /* Its own threads and settings. The umask is part of the command's name. */
  [SYS_futex] = IGNORE, [SYS_sched_yield] = IGNORE, [SYS_set_robust_list] = IGNORE, [SYS_set_tid_address] = IGNORE,
  [SYS_rseq] = IGNORE, [SYS_prctl] = IGNORE, [SYS_umask] = IGNORE, [SYS_exit] = IGNORE, [SYS_restart_syscall] = IGNORE,
#ifdef __x86_64__
  [SYS_arch_prctl] = IGNORE,
#endif

  /* Its own signal handlers and timers. Only a signal from outside could tell it anything, and that makes no run agree. */
  [SYS_rt_sigprocmask] = IGNORE, [SYS_rt_sigaction] = IGNORE, [SYS_rt_sigreturn] = IGNORE, [SYS_rt_sigsuspend] = IGNORE,
  [SYS_rt_sigtimedwait] = IGNORE, [SYS_rt_sigpending] = IGNORE, [SYS_sigaltstack] = IGNORE, [SYS_setitimer] = IGNORE,
  [SYS_getitimer] = IGNORE, [SYS_timer_settime] = IGNORE, [SYS_timer_delete] = IGNORE, [SYS_timerfd_settime] = IGNORE,
  [SYS_signalfd4] = CHECK, [SYS_timer_create] = CHECK, [SYS_timerfd_create] = CHECK,
#ifdef __x86_64__
  [SYS_alarm] = IGNORE, [SYS_pause] = IGNORE,
#endif

  /* Its own children, whose ends the tracer sees. */
  [SYS_wait4] = IGNORE, [SYS_waitid] = IGNORE,

  /* Pipes and sockets among its own processes. Data on an inherited one counts when it is read or written. */
  [SYS_shutdown] = IGNORE, [SYS_getsockname] = IGNORE, [SYS_getpeername] = IGNORE, [SYS_getsockopt] = IGNORE,
  [SYS_setsockopt] = IGNORE, [SYS_epoll_pwait] = IGNORE, [NR_EPOLL_PWAIT2] = IGNORE,
  [SYS_pipe2] = CHECK, [SYS_socketpair] = CHECK, [SYS_eventfd2] = CHECK, [SYS_epoll_create1] = CHECK, [SYS_epoll_ctl] = CHECK,
#ifdef __x86_64__
  [SYS_epoll_wait] = IGNORE,
  [SYS_pipe] = CHECK, [SYS_epoll_create] = CHECK,
#endif

  /* Files that became inputs when they were opened. Their times do not count, or no fresh checkout would hit. */
  [SYS_lseek] = IGNORE, [SYS_fadvise64] = IGNORE, [SYS_readahead] = IGNORE, [SYS_fchdir] = IGNORE, [SYS_getcwd] = IGNORE,
  [NR_CLOSE_RANGE] = IGNORE,
  [SYS_fstat] = CHECK, [SYS_close] = CHECK, [SYS_dup] = CHECK, [SYS_dup3] = CHECK, [SYS_fsync] = CHECK, [SYS_fdatasync] = CHECK,
  [SYS_msync] = CHECK,
#ifdef __x86_64__
  [SYS_dup2] = CHECK,
#endif

  /* Programs choose how to copy by the kind of file system. Free space matters only when a write fails; `df` is not cached. */
  [SYS_fstatfs] = IGNORE,

  /* Clocks, random bytes and process IDs differ in any two runs, so no output that shows them is stored. */
  [SYS_clock_gettime] = IGNORE, [SYS_clock_getres] = IGNORE, [SYS_gettimeofday] = IGNORE, [SYS_nanosleep] = IGNORE,
  [SYS_clock_nanosleep] = IGNORE, [SYS_times] = IGNORE, [SYS_getrusage] = IGNORE, [SYS_getrandom] = IGNORE, [SYS_getcpu] = IGNORE,
  [SYS_getpid] = IGNORE, [SYS_getppid] = IGNORE, [SYS_gettid] = IGNORE,
#ifdef __x86_64__
  [SYS_time] = IGNORE, [SYS_getpgrp] = IGNORE,
#endif

  /* The answer is in the command's name or in its context (context.c). `sysinfo` also has the uptime and the load, like a clock. */
  [SYS_uname] = IGNORE, [SYS_sysinfo] = IGNORE, [SYS_getrlimit] = IGNORE, [SYS_setrlimit] = IGNORE, [SYS_getuid] = IGNORE,
  [SYS_geteuid] = IGNORE, [SYS_getgid] = IGNORE, [SYS_getegid] = IGNORE, [SYS_getresuid] = IGNORE, [SYS_getresgid] = IGNORE,
  [SYS_getgroups] = IGNORE, [SYS_capget] = IGNORE,

  /* `posix_spawn` and shells reset their IDs. Another ID takes privileges, which are in the context, and shows in the outputs. */
  [SYS_setresuid] = IGNORE, [SYS_setresgid] = IGNORE,

  /* Constants. */
  [SYS_sched_get_priority_max] = IGNORE, [SYS_sched_get_priority_min] = IGNORE,

  /* These are like the ones above, unless they are about a process outside the command. */
  [SYS_prlimit64] = {ON_PROCESS, .fd = 1}, [SYS_getpriority] = {ON_PROCESS, .fd = 2}, [SYS_setpriority] = {ON_PROCESS, .fd = 2},
  [SYS_sched_getparam] = {ON_PROCESS, .fd = 1}, [SYS_sched_getscheduler] = {ON_PROCESS, .fd = 1},
  [SYS_getpgid] = {ON_PROCESS, .fd = 1}, [SYS_setpgid] = {ON_PROCESS, .fd = 1}, [SYS_getsid] = {ON_PROCESS, .fd = 1},

  /* The rest give inputs and effects. */
  [SYS_readlinkat] = {FIND, 1, 2, .last = KEEP_LINK}, [SYS_chdir] = {FIND, .path = 1}, [SYS_statfs] = {FIND, .path = 1},
  [SYS_newfstatat] = {EXAMINE, 1, 2, .flags = 4}, [SYS_statx] = {EXAMINE, 1, 2, .flags = 3},
  [SYS_faccessat] = {EXAMINE, 1, .path = 2}, [NR_FACCESSAT2] = {EXAMINE, 1, 2, .flags = 4},
  [SYS_getxattr] = {READ_ATTRIBUTES, .path = 1}, [SYS_lgetxattr] = {READ_ATTRIBUTES, .path = 1, .last = KEEP_LINK},
  [SYS_listxattr] = {READ_ATTRIBUTES, .path = 1}, [SYS_llistxattr] = {READ_ATTRIBUTES, .path = 1, .last = KEEP_LINK},
  [SYS_fgetxattr] = {READ_ATTRIBUTES, .fd = 1}, [SYS_flistxattr] = {READ_ATTRIBUTES, .fd = 1},
  [SYS_openat] = {OPEN, 1, 2, .flags = 3}, [SYS_execve] = {EXECUTE, .path = 1}, [SYS_execveat] = {EXECUTE, 1, 2, .flags = 5},
  [SYS_mkdirat] = {CREATE, 1, 2, .last = KEEP_LINK}, [SYS_mknodat] = {CREATE, 1, 2, .last = KEEP_LINK},
  [SYS_symlinkat] = {CREATE, 2, 3, .last = KEEP_LINK}, [SYS_unlinkat] = {REMOVE, 1, 2, .last = KEEP_LINK},
  [SYS_fchmod] = {CHANGE, .fd = 1}, [SYS_fchmodat] = {CHANGE, 1, .path = 2}, [NR_FCHMODAT2] = {CHANGE, 1, 2, .flags = 4},
  [SYS_fchown] = {CHANGE, .fd = 1}, [SYS_fchownat] = {CHANGE, 1, 2, .flags = 5}, [SYS_utimensat] = {TOUCH, 1, 2, .flags = 4, .times = 3},
  [SYS_fsetxattr] = {CHANGE, .fd = 1}, [SYS_setxattr] = {CHANGE, .path = 1},
  [SYS_truncate] = {TRUNCATE, .path = 1}, [SYS_ftruncate] = {TRUNCATE, .fd = 1}, [SYS_fallocate] = {TRUNCATE, .fd = 1},
  [SYS_renameat] = {RENAME, 1, 2, 0, KEEP_LINK, 3, .second_path = 4}, [SYS_renameat2] = {RENAME, 1, 2, 5, KEEP_LINK, 3, .second_path = 4},
  [SYS_linkat] = {LINK, 1, 2, 5, KEEP_LINK, 3, .second_path = 4}, [SYS_getdents64] = {LIST, .fd = 1},
  [SYS_read] = {READ, .fd = 1}, [SYS_pread64] = {READ, .fd = 1}, [SYS_readv] = {READ, .fd = 1}, [SYS_preadv] = {READ, .fd = 1},
  [SYS_recvfrom] = {READ, .fd = 1}, [SYS_mmap] = {MAP, .fd = 5}, [SYS_write] = {WRITE_BYTES, .fd = 1}, [SYS_sendto] = {SEND, .fd = 1},
  [SYS_writev] = {WRITE_PARTS, .fd = 1}, [SYS_pwrite64] = {WRITE_AT, .fd = 1}, [SYS_pwritev] = {WRITE_AT, .fd = 1},
  [SYS_copy_file_range] = {TRANSFER, 1, .second_fd = 3}, [SYS_splice] = {TRANSFER, 1, .second_fd = 3},
  [SYS_sendfile] = {TRANSFER, 2, .second_fd = 1}, [SYS_ioctl] = {CONTROL_DEVICE, .fd = 1}, [SYS_fcntl] = {CONTROL_FILE, .fd = 1},
  [SYS_clone] = {.action = CLONE}, [NR_CLONE3] = {.action = CLONE3}, [SYS_kill] = {.action = SIGNAL},
  [SYS_tkill] = {.action = SIGNAL}, [SYS_tgkill] = {.action = SIGNAL}, [SYS_socket] = {.action = SOCKET},
  [SYS_connect] = {.action = CONNECT}, [SYS_sched_getaffinity] = {.action = COUNT_CORES}, [SYS_flock] = {LOCK, .fd = 1},
  [SYS_sched_setaffinity] = {.action = CHOOSE_CORES}, [SYS_ppoll] = {.action = POLL}, [SYS_pselect6] = {.action = SELECT},
  [SYS_munmap] = {.action = UNMAP}, [SYS_exit_group] = {.action = END_PROCESS},
  [SYS_ptrace] = {.action = DEBUG}, [NR_IO_URING_SETUP] = {.action = SET_UP_RING}, [NR_IO_URING_ENTER] = {ENTER_RING, .fd = 1},
#ifdef __x86_64__
  [SYS_readlink] = {FIND, .path = 1, .last = KEEP_LINK}, [SYS_stat] = {EXAMINE, .path = 1}, [SYS_access] = {EXAMINE, .path = 1},
  [SYS_lstat] = {EXAMINE, .path = 1, .last = KEEP_LINK}, [SYS_open] = {OPEN, .path = 1, .flags = 2}, [SYS_creat] = {OPEN, .path = 1},
  [SYS_mkdir] = {CREATE, .path = 1, .last = KEEP_LINK}, [SYS_symlink] = {CREATE, .path = 2, .last = KEEP_LINK},
  [SYS_unlink] = {REMOVE, .path = 1, .last = KEEP_LINK}, [SYS_rmdir] = {REMOVE, .path = 1, .last = KEEP_LINK},
  [SYS_chmod] = {CHANGE, .path = 1}, [SYS_chown] = {CHANGE, .path = 1}, [SYS_lchown] = {CHANGE, .path = 1, .last = KEEP_LINK},
  [SYS_utime] = {TOUCH, .path = 1, .times = 2}, [SYS_utimes] = {TOUCH, .path = 1, .times = 2},
  [SYS_rename] = {RENAME, 0, 1, 0, KEEP_LINK, 0, .second_path = 2},
  [SYS_link] = {LINK, 0, 1, 0, KEEP_LINK, 0, .second_path = 2}, [SYS_getdents] = {LIST, .fd = 1}, [SYS_fork] = {.action = FORK},
  [SYS_vfork] = {.action = FORK}, [SYS_poll] = {.action = POLL}, [SYS_select] = {.action = SELECT},
#endif
};
/* clang-format on */

const struct rule *rule_for(uint64_t number) {
  return number < sizeof RULES / sizeof *RULES && RULES[number].action != 0 ? &RULES[number] : NULL;
}
#else
const struct rule *rule_for(uint64_t number) { return (void)number, NULL; }
#endif
