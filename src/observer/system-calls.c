#define _GNU_SOURCE
#include "system-calls.h"

#if CAN_OBSERVE
#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <search.h>
#include <signal.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "import-traps.h"

/* Older headers lack these. */
enum { CLONE3 = 435, OPENAT2 = 437, FACCESSAT2 = 439 };

/* clang-format off */
/* Memory, threads, signal handlers, and files that are open already. */
static const int HARMLESS[] = {
  SYS_futex, SYS_read, SYS_write, SYS_mmap, SYS_munmap, SYS_madvise, SYS_mprotect, SYS_mremap, SYS_brk, SYS_close,
  SYS_lseek, SYS_pread64, SYS_pwrite64, SYS_readv, SYS_writev, SYS_fstat, SYS_fcntl, SYS_getdents64, SYS_getcwd,
  SYS_ppoll, SYS_rt_sigaction, SYS_rt_sigprocmask, SYS_rt_sigreturn, SYS_sigaltstack, SYS_sched_yield,
  SYS_sched_getaffinity, SYS_clone, CLONE3, SYS_set_robust_list, SYS_rseq, SYS_prctl, SYS_gettid, SYS_exit,
  SYS_restart_syscall,
#ifdef SYS_poll
  SYS_poll,
#endif
};

/* What any compiler does to start, to run its stages, and to name and write its files. */
static const int ROUTINE[] = {
  SYS_set_tid_address, SYS_prlimit64, SYS_getrlimit, SYS_setrlimit, SYS_sysinfo, SYS_uname, SYS_getrusage, SYS_times,
  SYS_pipe2, SYS_dup, SYS_dup3, SYS_wait4, SYS_waitid, SYS_exit_group, SYS_getpid, SYS_getppid, SYS_getpgid, SYS_getuid,
  SYS_geteuid, SYS_getgid, SYS_getegid, SYS_getrandom, SYS_clock_gettime, SYS_gettimeofday, SYS_umask, SYS_fchmod,
  SYS_ftruncate, SYS_fallocate, SYS_fadvise64, SYS_fstatfs, SYS_chdir,
#ifdef SYS_vfork
  SYS_vfork, SYS_fork, SYS_pipe, SYS_dup2, SYS_arch_prctl, SYS_getpgrp, SYS_time,
#endif
};

/* The calls that take a path, which is argument number `path`. With `at`, the argument before it is a directory. */
static const struct { int number; char kind; int path; bool at; } WITH_PATH[] = {
  {SYS_openat, 'o', 1, true}, {SYS_statx, 's', 1, true}, {SYS_newfstatat, 's', 1, true}, {SYS_readlinkat, 's', 1, true},
  {SYS_faccessat, 's', 1, true}, {FACCESSAT2, 's', 1, true}, {SYS_execve, 'x', 0, false}, {SYS_execveat, 'x', 1, true},
  {SYS_unlinkat, 'w', 1, true}, {SYS_mkdirat, 'm', 1, true}, {SYS_mknodat, 'w', 1, true}, {SYS_symlinkat, 'w', 2, true},
  {SYS_renameat, 'w', 1, true}, {SYS_renameat, 'w', 3, true}, {SYS_renameat2, 'w', 1, true}, {SYS_renameat2, 'w', 3, true},
  {SYS_linkat, 's', 1, true}, {SYS_linkat, 'w', 3, true}, {SYS_truncate, 'w', 0, false}, {SYS_fchmodat, 'w', 1, true},
#ifdef SYS_open
  {SYS_open, 'o', 0, false}, {SYS_stat, 's', 0, false}, {SYS_lstat, 's', 0, false}, {SYS_readlink, 's', 0, false},
  {SYS_access, 's', 0, false}, {SYS_creat, 'w', 0, false}, {SYS_unlink, 'w', 0, false}, {SYS_mkdir, 'm', 0, false},
  {SYS_rmdir, 'w', 0, false}, {SYS_rename, 'w', 0, false}, {SYS_rename, 'w', 1, false}, {SYS_link, 's', 0, false},
  {SYS_link, 'w', 1, false}, {SYS_symlink, 'w', 1, false}, {SYS_chmod, 'w', 0, false},
#endif
};
/* clang-format on */

#define COUNT(table) (sizeof table / sizeof *table)

bool filter_calls(void) {
  struct sock_filter code[COUNT(HARMLESS) + 5], *next = code;
  *next++ = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, arch));
  *next++ = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, OWN_ARCHITECTURE, 0, COUNT(HARMLESS) + 1);
  *next++ = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr));
  for (size_t i = 0; i < COUNT(HARMLESS); i++)
    *next++ = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, (uint32_t)HARMLESS[i], (uint8_t)(COUNT(HARMLESS) - i), 0);
  *next++ = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE);
  *next++ = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
  struct sock_fprog program = {.len = (unsigned short)(next - code), .filter = code};
  /* Without the flag, older kernels slow a filtered process down to guard it against speculation. */
  return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
         syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program) == 0;
}

/* Set when something could not be recorded. The log then gets no end. */
static bool is_incomplete;
/* rustc writes its dependency file once all macros have been expanded. */
static bool is_expanded;
/* Whether the current call starts a program that would not get its privileges while it is traced. */
static bool needs_privileges;

static bool is_privileged(const char *path) {
  struct stat file;
  if (stat(path, &file) < 0 || !S_ISREG(file.st_mode) || access(path, X_OK) < 0) return false;
  return (file.st_mode & (S_ISUID | S_ISGID)) != 0 || getxattr(path, "security.capability", NULL, 0) > 0;
}

static bool omits_repeats;
/* A search tree of the records so far. */
static void *logged;
static FILE *ending_log;

void omit_repeated_records(void) { omits_repeats = true; }

static int compare_records(const void *one, const void *other) { return strcmp(one, other); }

static bool is_repeated(char kind, char found, const char *text) {
  char *whole;
  if (asprintf(&whole, "%c%c%s", kind, found, text) < 0) return is_incomplete = true;
  char **first = tsearch(whole, &logged, compare_records);
  if (first != NULL && *first == whole) return false;
  free(whole);
  if (first == NULL) is_incomplete = true;
  return true;
}

static void record(FILE *log, char kind, char found, const char *text) {
  if (!omits_repeats || !is_repeated(kind, found, text)) fprintf(log, "%c%c%s%c", kind, found, text, '\0');
}

/* Tells the files that a program has left behind from its temporary ones. */
static void record_if_remaining(const void *node, VISIT visit, int depth) {
  const char *whole = *(char *const *)node;
  struct stat file;
  (void)depth;
  if ((visit == postorder || visit == leaf) && (whole[0] == 'w' || whole[0] == 'm') && lstat(whole + 2, &file) == 0)
    fprintf(ending_log, "k-%s%c", whole + 2, '\0');
}

/* The string may end just before an unmapped page, so it is read in two parts. */
static bool read_string(pid_t thread, uint64_t address, char text[PATH_MAX]) {
  size_t first = PATH_MAX - address % PATH_MAX;
  struct iovec local = {text, PATH_MAX}, remote[] = {{(void *)address, first}, {(void *)(address + first), PATH_MAX - first}};
  ssize_t count = process_vm_readv(thread, &local, 1, remote, 2, 0);
  return count > 0 && memchr(text, '\0', (size_t)count) != NULL;
}

static bool record_path(FILE *log, pid_t thread, char kind, int folder, uint64_t address) {
  char name[PATH_MAX], path[2 * PATH_MAX + 1], link[64];
  if (address == 0) return true; /* A test whether the call exists. */
  if (!read_string(thread, address, name)) return false;
  if (name[0] == '\0') return kind == 's'; /* It asks about an open file. */
  ssize_t length = 0;
  if (name[0] != '/' && folder != AT_FDCWD) {
    snprintf(link, sizeof link, "/proc/%d/fd/%d", (int)thread, folder);
    if ((length = readlink(link, path, PATH_MAX)) < 0) return false;
    path[length++] = '/';
  }
  strcpy(path + length, name);
  struct stat file;
  record(log, kind, stat(path, &file) < 0 ? '-' : S_ISREG(file.st_mode) ? 'f' : S_ISDIR(file.st_mode) ? 'd' : '?', path);
  if (kind == 'w') fflush(log); /* Once there is an output, the node may ask what went into it. */
  const char *extension = strrchr(path, '.');
  if (kind == 'w' && extension != NULL && strcmp(extension, ".d") == 0) is_expanded = true;
  needs_privileges = kind == 'x' && is_privileged(path);
  if (needs_privileges) record(log, 'h', '-', "");
  return true;
}

static bool record_paths(FILE *log, pid_t thread, const struct stop *call) {
  bool has_path = false;
  for (size_t i = 0; i < COUNT(WITH_PATH); i++) {
    if ((uint64_t)WITH_PATH[i].number != call->number) continue;
    const uint64_t *path = call->args + WITH_PATH[i].path;
    char kind = WITH_PATH[i].kind == 'o' && (path[1] & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) != 0 ? 'w' : WITH_PATH[i].kind;
    if (!record_path(log, thread, kind, WITH_PATH[i].at ? (int)path[-1] : AT_FDCWD, *path)) is_incomplete = true;
    has_path = true;
  }
  return has_path;
}

static bool is_among(const struct stop *call, const int *numbers, size_t count) {
  for (size_t i = 0; i < count; i++) {
    if ((uint64_t)numbers[i] == call->number) return true;
  }
  return false;
}

static bool is_harmless(const struct stop *call) {
  if (is_among(call, HARMLESS, COUNT(HARMLESS))) return true;
  uint32_t request = (uint32_t)call->args[1];
  if (call->number == SYS_ioctl) return request == TCGETS || request == GET_TERMINAL || request == TIOCGWINSZ;
  /* Hash tables and malloc seed themselves with flags that keep them from blocking. */
  return call->number == SYS_getrandom && call->args[1] <= 16 && (uint32_t)call->args[2] != 0;
}

/* The log's relative paths start from there, so a program may enter only that directory. */
static bool names_working_directory(pid_t thread, uint64_t address) {
  char name[PATH_MAX], real[PATH_MAX], own[PATH_MAX];
  return read_string(thread, address, name) && realpath(name, real) && getcwd(own, sizeof own) && strcmp(real, own) == 0;
}

/* Logs the call at which `thread` has stopped, unless it is harmless. Returns whether it starts a privileged program. */
static bool record_call(FILE *log, pid_t program, pid_t thread) {
  struct stop call = {0};
  char number[24];
  /* A thread that has been killed meanwhile does not make its call. */
  if (syscall(SYS_ptrace, GET_SYSCALL_INFO, thread, sizeof call, &call) < 0 && errno == ESRCH) return false;
  if (call.architecture != OWN_ARCHITECTURE) is_incomplete = true;
  if (call.architecture != OWN_ARCHITECTURE || call.operation == AFTER_CALL || is_harmless(&call)) return false;
  bool changes_directory = call.number == SYS_chdir && !names_working_directory(thread, call.args[0]);
  if (changes_directory || call.number == SYS_fchdir || call.number == OPENAT2) is_incomplete = true;
  needs_privileges = false;
  if (record_paths(log, thread, &call)) return needs_privileges;
  if (call.number == SYS_exit_group && syscall(SYS_tgkill, program, thread, 0) == 0) {
    ending_log = log;
    twalk(logged, record_if_remaining);
    if (!is_incomplete && !ferror(log)) record(log, 'e', '-', "");
    fflush(log);
    return false;
  }
  if (call.number == SYS_ptrace) record(log, 'h', '-', "");
  snprintf(number, sizeof number, "%d", (int)call.number);
  record(log, is_among(&call, ROUTINE, COUNT(ROUTINE)) ? 'r' : 'c', '-', number);
  return false;
}

/* Unlike `process_vm_readv`, this works wherever tracing does. */
static uintptr_t peek(pid_t thread, uintptr_t address) { return (uintptr_t)ptrace(PTRACE_PEEKDATA, thread, (void *)address, NULL); }

/* If `thread` has faulted at the trap for an import (import-traps.h), logs that, repairs the thread and returns true. */
static bool record_import(FILE *log, pid_t thread) {
  siginfo_t fault;
  if (ptrace(PTRACE_GETSIGINFO, thread, NULL, &fault) < 0 || fault.si_code != SEGV_ACCERR) return false;
  uintptr_t address = (uintptr_t)fault.si_addr, trap = address + TRAP_AREA_BYTES;
  if (peek(thread, trap + offsetof(struct trap, inverted_address)) != ~address) return false;
  uintptr_t real = peek(thread, trap + offsetof(struct trap, real)), slot = peek(thread, trap + offsetof(struct trap, slot));
  char name[PATH_MAX];
  record(log, 'i', '-', read_string(thread, peek(thread, trap + offsetof(struct trap, name)), name) ? name : "an import");
  if (slot != 0 && peek(thread, slot) == address) ptrace(PTRACE_POKEDATA, thread, (void *)slot, (void *)real);

  /* The program counter is among these. */
  uintptr_t registers[64];
  struct iovec set = {registers, sizeof registers};
  bool is_repaired = false;
  if (ptrace(PTRACE_GETREGSET, thread, (void *)NT_PRSTATUS, &set) < 0) return false;
  for (size_t i = 0; i < set.iov_len / sizeof *registers; i++) {
    if (registers[i] != address) continue;
    registers[i] = real;
    is_repaired = true;
  }
  return is_repaired && ptrace(PTRACE_SETREGSET, thread, (void *)NT_PRSTATUS, &set) == 0;
}

bool attach_to(pid_t program) {
  const long options = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK |
                       PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC;
  return ptrace(PTRACE_SEIZE, program, NULL, (void *)options) == 0;
}

int follow(pid_t program, FILE *log, bool is_filtered) {
  int ended = 0;
  for (;;) {
    int status;
    pid_t thread = waitpid(-1, &status, __WALL);
    if (thread < 0 && errno != EINTR) return ended;
    if (thread == program) ended = status;
    if (thread < 0 || !WIFSTOPPED(status)) continue;
    int event = status >> 16, signal = WSTOPSIG(status);
    bool is_call = event == PTRACE_EVENT_SECCOMP || signal == (SIGTRAP | 0x80);
    /* If `exec` fails, the macro's code goes on and needs the tracer for its traps. So it is released late if possible. */
    bool starts_program = is_call ? record_call(log, program, thread) : event == PTRACE_EVENT_EXEC;
    bool is_of_macro = !is_expanded && thread != program;
    bool is_released = starts_program && !is_filtered && is_of_macro;
    bool is_suspended = event == PTRACE_EVENT_STOP && signal != SIGTRAP;
    if (is_call || event != 0 || (signal == SIGSEGV && record_import(log, thread))) signal = 0;
    if (is_released) ptrace(PTRACE_DETACH, thread, NULL, NULL);
    else if (is_suspended) ptrace(PTRACE_LISTEN, thread, NULL, NULL);
    else ptrace(is_filtered ? PTRACE_CONT : PTRACE_SYSCALL, thread, NULL, (void *)(long)signal);
  }
}
#else
bool filter_calls(void) { return false; }
void omit_repeated_records(void) {}
bool attach_to(pid_t program) { return (void)program, false; }
int follow(pid_t program, FILE *log, bool is_filtered) { return (void)program, (void)log, (void)is_filtered, 0; }
#endif
