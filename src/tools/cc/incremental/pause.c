/*
 * Preloaded into clang, to pause it after a source's includes and to fork it for each edit. docs/development/incremental.md
 * describes the design and the protocol.
 *
 * clang gets the source with spaces after the includes, in pages that it may not read. Its first access to them is the pause.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <ucontext.h>
#include <unistd.h>

#if defined __x86_64__
#define PROGRAM_COUNTER(context) ((context)->uc_mcontext.gregs[REG_RIP])
#elif defined __aarch64__
#define PROGRAM_COUNTER(context) ((context)->uc_mcontext.pc)
#endif

#ifdef PROGRAM_COUNTER

/* Other names keep these functions apart from the C library's declarations, which differ between its versions. */
#define REPLACES(name) __asm__(name) __attribute__((visibility("default")))

/* Mirrored in paused-compiler.ts. */
enum command { START = 's', START_WITH_CHECKSUM = 'c', RESUME = 'r' };
enum { EXIT_GAVE_UP = 125, LEXER_OVERREAD_BYTES = 64 };

static enum { OFF, STARTING, RESUMED } phase;
static int node, seen_paths, source_fd = -1, output_fd = -1;
static const char *source_path, *header_path;
static char *output_path;
/* An editor may replace the source's file, so clang can know it by another inode than it has now. */
static struct stat first_source, source, header;

/*
 * The text is laid out as: includes, `first` page, a gap, `second` page, the rest, `last` page. Both marked pages lie in the
 * padding, and the last one begins with the text's last byte.
 */
static char *text, *first, *second, *last, *edited;
static size_t text_bytes, prefix_bytes, page_bytes;
static bool is_mapped, expects_checksum, is_hashing;
static uintptr_t checksum_instruction;

static _Noreturn void give_up(void) { _exit(EXIT_GAVE_UP); }

static long must(long result) {
  if (result < 0) give_up();
  return result;
}

static int raw_open(const char *path, int flags, int mode) { return (int)syscall(SYS_openat, AT_FDCWD, path, flags, mode); }
static int raw_stat(const char *path, struct stat *info) { return (int)syscall(SYS_newfstatat, AT_FDCWD, path, info, 0); }
static int raw_fstat(int fd, struct stat *info) { return (int)syscall(SYS_fstat, fd, info); }
static int memory_file(void) { return (int)must(syscall(SYS_memfd_create, "hybridgrid", 1 /* MFD_CLOEXEC */)); }
static bool is_same(const struct stat *a, const struct stat *b) { return a->st_ino == b->st_ino && a->st_dev == b->st_dev; }

static void set_readable(char *from, char *to, bool is_readable) {
  must(mprotect(from, (size_t)(to - from), is_readable ? PROT_READ | PROT_WRITE : PROT_NONE));
}

/* Ends this process when the node has gone. */
static void receive(char *bytes, size_t count) {
  for (ssize_t got; count > 0; bytes += got, count -= (size_t)got) {
    if ((got = read(node, bytes, count)) <= 0) give_up();
  }
}

static void reply(int exit_code, const struct rusage *usage, int payload_fd) {
  long cpu_ms =
      (usage->ru_utime.tv_sec + usage->ru_stime.tv_sec) * 1000 + (usage->ru_utime.tv_usec + usage->ru_stime.tv_usec) / 1000;
  off_t bytes = must(lseek(payload_fd, 0, SEEK_END));
  must(dprintf(node, "%d %ld %ld %jd\n", exit_code, cpu_ms, usage->ru_maxrss, (intmax_t)bytes));
  for (off_t sent = 0; sent < bytes;) must(sendfile(node, payload_fd, &sent, (size_t)(bytes - sent)));
}

/* Waits for a child, and replies with its messages. Any byte from the node kills it, and so does the node's end. */
static void await_child(pid_t child, int lifeline) {
  struct pollfd events[] = {{.fd = lifeline, .events = POLLIN}, {.fd = node, .events = POLLIN}};
  while (poll(events, 2, -1) < 0 && errno == EINTR) continue;
  if (events[0].revents == 0) kill(child, SIGKILL);
  int status;
  struct rusage usage;
  must(wait4(child, &status, 0, &usage));
  unlink(output_path);
  bool has_stdout = lseek(STDOUT_FILENO, 0, SEEK_END) != 0;
  reply(WIFEXITED(status) && !has_stdout ? WEXITSTATUS(status) : EXIT_GAVE_UP, &usage, STDERR_FILENO);
}

static void begin_child(pid_t parent) {
  must(prctl(PR_SET_PDEATHSIG, SIGKILL));
  if (getppid() != parent) give_up();
  phase = RESUMED;
  close(node);
  must(raw_stat(source_path, &source));
  int output = (int)must(raw_open(output_path, O_RDWR | O_CREAT | O_EXCL, 0600));
  must(dup2(output, output_fd));
  close(output);
  set_readable(first, last, true);
  memcpy(text, edited, text_bytes);
  if (checksum_instruction != 0) set_readable(first, first + page_bytes, false);
}

/* Returns only in a child, which has the edited text. */
static void pause_compiler(void) {
  struct stat threads;
  bool has_one_thread = raw_stat("/proc/self/task", &threads) == 0 && threads.st_nlink == 3;
  if (!is_mapped || expects_checksum || output_fd < 0 || !has_one_thread) give_up();
  unlink(output_path);
  struct rusage usage;
  getrusage(RUSAGE_SELF, &usage);
  reply(0, &usage, seen_paths);
  off_t printed = must(lseek(STDERR_FILENO, 0, SEEK_END));
  for (pid_t self = getpid();;) {
    char command;
    receive(&command, 1);
    if (command != RESUME) continue;
    receive(edited, text_bytes);
    must(ftruncate(STDERR_FILENO, printed));
    must(lseek(STDERR_FILENO, printed, SEEK_SET));
    int lifeline[2];
    must(pipe2(lifeline, O_CLOEXEC));
    pid_t child = (pid_t)must(fork());
    if (child == 0) {
      begin_child(self);
      return;
    }
    close(lifeline[1]);
    await_child(child, lifeline[0]);
    close(lifeline[0]);
  }
}

/*
 * For DWARF 5, clang hashes the source before it parses, and again later. The two checksums have to be equal, so both are
 * taken of the blank text. The node replaces them in the object.
 */
static void begin_checksum(void) {
  set_readable(first, last, true);
  memset(first, ' ', (size_t)(last - first));
  set_readable(last, last + page_bytes, false);
  is_hashing = true;
}

static void end_checksum(void) {
  is_hashing = false;
  set_readable(last, last + page_bytes, true);
  if (phase == RESUMED) memcpy(text, edited, text_bytes);
  set_readable(first, phase == RESUMED ? first + page_bytes : last, false);
}

/* After the pause, the two marked pages are readable in turn, so that each pass over the text begins with a fault. */
static void on_fault(int number, siginfo_t *info, void *context) {
  int error = errno;
  char *page = (char *)((uintptr_t)info->si_addr & ~(page_bytes - 1));
  uintptr_t instruction = (uintptr_t)PROGRAM_COUNTER((ucontext_t *)context);
  (void)number;
  if (page < first || page > last) give_up();
  if (expects_checksum) checksum_instruction = instruction;
  expects_checksum = false;
  if (page == last && is_hashing) end_checksum();
  else if (page == first && instruction == checksum_instruction) begin_checksum();
  else if (instruction == checksum_instruction) give_up(); /* It has begun unnoticed. */
  else if (phase == STARTING) pause_compiler();
  else {
    char *other = page == first ? second : first;
    set_readable(page, page + page_bytes, true);
    set_readable(other, other + page_bytes, false);
  }
  errno = error;
}

/* Notes a lookup for the node to check. Returns true if it has paused instead, and the lookup must be repeated. */
static bool pauses_at(const char *path, const struct stat *found) {
  /* Under another name, the source would not be recognized as itself. */
  if (found != NULL && is_mapped && (is_same(found, &source) || is_same(found, &first_source))) give_up();
  if (phase != STARTING) return false;
  if (found != NULL && is_same(found, &header)) {
    pause_compiler();
    return true;
  }
  int error = errno;
  must(dprintf(seen_paths, "%c%s%c", found != NULL && S_ISREG(found->st_mode) ? 'f' : 'p', path, '\0'));
  errno = error;
  return false;
}

static int open_path(const char *path, int flags, int mode) {
  int fd = raw_open(path, flags, mode);
  if (phase == OFF || (phase == RESUMED && (flags & O_CREAT))) return fd;
  if (flags & O_CREAT) {
    if (fd < 0 || output_fd >= 0) give_up();
    output_path = strdup(path);
    return output_fd = fd;
  }
  if (!is_mapped && strcmp(path, source_path) == 0) {
    must(raw_fstat(fd, &first_source));
    must(dup(fd)); /* No other file can get its inode number now. */
    return source_fd = fd;
  }
  struct stat found;
  if (!pauses_at(path, fd >= 0 && raw_fstat(fd, &found) == 0 ? &found : NULL)) return fd;
  close(fd);
  return raw_open(path, flags, mode);
}

static int stat_path(const char *path, struct stat *info) {
  int result = raw_stat(path, info);
  if (phase == OFF || (!is_mapped && strcmp(path, source_path) == 0)) return result;
  return pauses_at(path, result == 0 ? info : NULL) ? raw_stat(path, info) : result;
}

static int stat_descriptor(int fd, struct stat *info) {
  int result = raw_fstat(fd, info);
  if (result == 0 && fd == source_fd) info->st_size = (off_t)text_bytes;
  return result;
}

static void *map(void *address, size_t bytes, int protection, int flags, int fd, off_t offset) {
  if (fd < 0 || fd != source_fd) return (void *)syscall(SYS_mmap, address, bytes, protection, flags, fd, offset);
  source_fd = -1;
  is_mapped = true;
  set_readable(first, last, false);
  must(sigaction(SIGSEGV, &(struct sigaction){.sa_sigaction = on_fault, .sa_flags = SA_SIGINFO}, NULL));
  return text;
}

#define REPLACEMENTS(suffix)                                                                                   \
  int our_open##suffix(const char *, int, ...) REPLACES("open" #suffix);                                       \
  int our_open##suffix(const char *path, int flags, ...) {                                                     \
    va_list rest;                                                                                              \
    va_start(rest, flags);                                                                                     \
    int mode = va_arg(rest, int);                                                                              \
    va_end(rest);                                                                                              \
    return open_path(path, flags, mode);                                                                       \
  }                                                                                                            \
  int our_stat##suffix(const char *, struct stat *) REPLACES("stat" #suffix);                                  \
  int our_stat##suffix(const char *path, struct stat *info) { return stat_path(path, info); }                  \
  int our_xstat##suffix(int, const char *, struct stat *) REPLACES("__xstat" #suffix);                         \
  int our_xstat##suffix(int v, const char *path, struct stat *info) { return (void)v, stat_path(path, info); } \
  int our_fstat##suffix(int, struct stat *) REPLACES("fstat" #suffix);                                         \
  int our_fstat##suffix(int fd, struct stat *info) { return stat_descriptor(fd, info); }                       \
  int our_fxstat##suffix(int, int, struct stat *) REPLACES("__fxstat" #suffix);                                \
  int our_fxstat##suffix(int v, int fd, struct stat *info) { return (void)v, stat_descriptor(fd, info); }      \
  void *our_mmap##suffix(void *, size_t, int, int, int, off_t) REPLACES("mmap" #suffix);                       \
  void *our_mmap##suffix(void *at, size_t bytes, int protection, int flags, int fd, off_t offset) {            \
    return map(at, bytes, protection, flags, fd, offset);                                                      \
  }

REPLACEMENTS()
REPLACEMENTS(64)

/* The driver looks for precompiled headers in this way. */
int our_access(const char *, int) REPLACES("access");
int our_access(const char *path, int mode) {
  struct stat info;
  if (phase == STARTING) stat_path(path, &info);
  return (int)syscall(SYS_faccessat, AT_FDCWD, path, mode);
}

/* The build must not wait for this process, nor for a pipe that it holds. */
static void leave_build(const char *socket_path) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  if (strlen(socket_path) >= sizeof address.sun_path) give_up();
  strcpy(address.sun_path, socket_path);
  must(dup2((int)must(raw_open("/dev/null", O_RDONLY, 0)), STDIN_FILENO));
  must(dup2(memory_file(), STDOUT_FILENO));
  must(dup2(memory_file(), STDERR_FILENO));
  must(syscall(436 /* SYS_close_range, since Linux 5.9 */, STDERR_FILENO + 1, ~0U, 0));
  node = (int)must(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  must(connect(node, (struct sockaddr *)&address, sizeof address));
  if (must(fork()) != 0) _exit(0);
  must(setsid());
  int score = raw_open("/proc/self/oom_score_adj", O_WRONLY, 0);
  dprintf(score, "1000"); /* The kernel should kill it first. If that cannot be set, the node still watches the memory. */
  close(score);
  setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
}

static void lay_out_text(void) {
  page_bytes = (size_t)sysconf(_SC_PAGESIZE);
  size_t area_bytes = (text_bytes / page_bytes + 2) * page_bytes;
  char *area = (char *)must((long)map(NULL, 2 * area_bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
  edited = area + area_bytes;
  last = edited - page_bytes;
  text = last + 1 - text_bytes;
  first = (char *)(((uintptr_t)text + prefix_bytes + LEXER_OVERREAD_BYTES + page_bytes - 1) & ~(page_bytes - 1));
  second = first + 2 * page_bytes;
}

static const char *setting(const char *name) {
  const char *value = getenv(name);
  if (value == NULL) give_up();
  return value;
}

__attribute__((constructor)) static void begin(void) {
  unsetenv("LD_PRELOAD"); /* A compiler in another process could not be forked together with its driver. */
  source_path = setting("HG_PAUSE_SOURCE");
  header_path = setting("HG_PAUSE_HEADER");
  if (sscanf(setting("HG_PAUSE_BYTES"), "%zu %zu", &prefix_bytes, &text_bytes) != 2) give_up();
  leave_build(setting("HG_PAUSE_SOCKET"));
  char command;
  receive(&command, 1);
  expects_checksum = command == START_WITH_CHECKSUM;
  lay_out_text();
  receive(text, text_bytes);
  raw_stat(header_path, &header); /* Without a header, no file has its inode number 0. */
  seen_paths = memory_file();
  phase = STARTING;
}

#endif
