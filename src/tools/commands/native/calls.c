#include "calls.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

#include "../../../launcher/descriptors.h"
#include "../../../launcher/text.h"
#include "../../../observer/system-calls.h"
#include "path-calls.h"
#include "streams.h"
#include "threads.h"
#include "verdict.h"

/* FICLONE. */
#define CLONE_FILE 0x40049409U

/*
 * A request to an io_uring can do what any system call does. libuv, and so Node.js and CMake, only batches its calls of
 * `epoll_ctl` that way. Any other request ends the observation.
 */

/* From <linux/io_uring.h>, which older systems lack. */
enum { FLAGS_OFFSET = 8, WITH_POLLING_THREAD = 1 << 1, WITHOUT_ARRAY = 1 << 16 };
enum { REQUESTS_OFFSET = 0x10000000, REQUEST_BYTES = 64, REQUEST_NOTHING = 0, REQUEST_EPOLL_CTL = 29 };
enum { RINGS_MAX = 256, RING_MAX_BYTES = 1024 * REQUEST_BYTES };

/* The array of requests that a process has mapped. */
static struct ring {
  pid_t process;
  int fd;
  uint64_t address, bytes;
} rings[RINGS_MAX];
static size_t ring_count;

static _Noreturn void refuse_ring(void) { give_up("unobservable", "io_uring"); }

static pid_t process_of(const struct thread *thread) {
  const char *line = strstr(system_text(text("/proc/%d/status", thread->id)), "\nTgid:");
  if (line == NULL) refuse_ring();
  return atoi(line + strlen("\nTgid:"));
}

static void note_ring(const struct thread *thread, uint64_t address) {
  if (thread->args[5] != REQUESTS_OFFSET) return;
  if (ring_count == RINGS_MAX || thread->args[1] > RING_MAX_BYTES) refuse_ring();
  rings[ring_count++] = (struct ring){process_of(thread), (int)thread->args[4], address, thread->args[1]};
}

static void check_requests(const struct thread *thread, const struct ring *ring) {
  static unsigned char requests[RING_MAX_BYTES];
  read_memory(thread, ring->address, requests, ring->bytes);
  for (size_t at = 0; at < ring->bytes; at += REQUEST_BYTES)
    if (requests[at] != REQUEST_NOTHING && requests[at] != REQUEST_EPOLL_CTL) refuse_ring();
}

static void check_ring_setup(const struct thread *thread) {
  uint32_t flags;
  read_memory(thread, thread->args[1] + FLAGS_OFFSET, &flags, sizeof flags);
  if ((flags & ~(uint32_t)(WITH_POLLING_THREAD | WITHOUT_ARRAY)) != 0) refuse_ring();
}

/* A polling thread takes requests without a system call. They stay in the array, so that is also checked when it goes away. */
static void check_rings(const struct thread *thread) {
  enum action action = thread->rule->action;
  if (action == SET_UP_RING) check_ring_setup(thread);
  bool is_entered = false, ends_process = action == END_PROCESS || action == EXECUTE;
  for (size_t i = ring_count; i-- > 0;) {
    bool enters = action == ENTER_RING && rings[i].fd == (int)thread->args[0];
    bool unmaps = action == UNMAP && rings[i].address - thread->args[0] < thread->args[1];
    if (!(enters || unmaps || ends_process) || rings[i].process != process_of(thread)) continue;
    check_requests(thread, &rings[i]);
    if (enters) is_entered = true;
    else rings[i] = rings[--ring_count];
  }
  if (action == ENTER_RING && !is_entered) refuse_ring();
}

void check_rings_closed(void) {
  if (ring_count > 0) refuse_ring();
}

static void check_clone(const struct thread *thread) {
  const uint64_t NAMESPACES = CLONE_NEWNS | CLONE_NEWUSER | CLONE_NEWPID | CLONE_NEWNET | CLONE_NEWIPC | CLONE_NEWUTS;
  uint64_t flags = thread->args[0];
  if (thread->rule->action == CLONE3) read_memory(thread, thread->args[0], &flags, sizeof flags);
  /* LeakSanitizer starts such a thread, which then traces the others. */
  if (flags & CLONE_UNTRACED) give_up("unobservable", "a sanitizer");
  if (flags & NAMESPACES) give_up("unobservable", "a container");
}

static void check_device_request(struct thread *thread, int fd) {
  uint32_t request = (uint32_t)thread->args[1];
  if (request == TCGETS || request == GET_TERMINAL || request == TIOCGPGRP) note_terminal_query(thread, fd, "t");
  else if (request == TIOCGWINSZ) note_terminal_query(thread, fd, "w");
  else if (request == FIONREAD) before_read(thread, fd);
  else if (request == CLONE_FILE) before_read(thread, (int)thread->args[2]);
  else if (request != FIOCLEX && request != FIONCLEX && request != FIONBIO) give_up("side-effect", text("ioctl %#x", request));
}

/* The C library tries the socket of a daemon that caches the list of users. Usually there is none. */
static void check_connect(const struct thread *thread) {
  struct {
    struct sockaddr_un address;
    char end;
  } to = {0};
  read_memory(thread, thread->args[1], &to, thread->args[2] < sizeof to.address ? thread->args[2] : sizeof to.address);
  const struct entry *socket = to.address.sun_path[0] == '\0' ? NULL : resolve_in_cwd(thread, to.address.sun_path);
  if (to.address.sun_path[0] == '\0' || (socket != NULL && socket->now.error == 0)) give_up("side-effect", "a socket");
}

/* Nobody else waits for a file that the command creates and removes again, as Java does. */
static void check_lock(struct thread *thread, int fd) {
  const struct stat *file = file_of(thread, fd);
  struct entry *entry = latest_entry();
  while (entry != NULL && !(entry->is_modified && entry->before.error == ENOENT && is_same_inode(&entry->now.stat, file))) entry = entry->next;
  if (entry == NULL) give_up("side-effect", "a lock");
  entry->is_locked = true;
}

static void check_file_request(struct thread *thread, int fd) {
  /* These are about the descriptor, or about a pipe or a file in memory that the command has made. */
  static const int OWN[] = {F_DUPFD, F_DUPFD_CLOEXEC, F_GETFD, F_SETFD, F_GETFL, F_SETFL, F_GETPIPE_SZ, F_SETPIPE_SZ, F_ADD_SEALS, F_GET_SEALS};
  int request = (int)thread->args[1];
  for (size_t i = 0; i < sizeof OWN / sizeof *OWN; i++)
    if (OWN[i] == request) return;
  if (request == F_SETLK || request == F_SETLKW || request == F_OFD_SETLK || request == F_OFD_SETLKW) check_lock(thread, fd);
  else give_up("side-effect", text("fcntl %d", request));
}

/* To ask whether a descriptor has input is as good as reading it. */
static void check_poll(struct thread *thread) {
  for (uint64_t i = 0; i < thread->args[1]; i++) {
    struct pollfd each;
    read_memory(thread, thread->args[0] + i * sizeof each, &each, sizeof each);
    if (each.fd >= 0 && (each.events & POLLIN) != 0) before_read(thread, each.fd);
  }
}

static void check_select(struct thread *thread) {
  unsigned char bits = 0;
  for (int fd = 0; thread->args[1] != 0 && fd < (int)thread->args[0]; fd++) {
    if (fd % CHAR_BIT == 0) read_memory(thread, thread->args[1] + (uint64_t)fd / CHAR_BIT, &bits, 1);
    if (bits >> fd % CHAR_BIT & 1) before_read(thread, fd);
  }
}

static bool has_path(enum action action) { return action >= FIND && action <= LIST; }
static bool writes(enum action action) { return action == WRITE_BYTES || action == WRITE_PARTS || action == WRITE_AT || action == SEND; }

static void before_call(struct thread *thread) {
  enum action action = thread->rule->action;
  int fd = (int)argument(thread, thread->rule->fd);
  check_rings(thread);
  if (has_path(action)) before_path_call(thread);
  switch (action) {
  case READ: before_read(thread, fd); break;
  case MAP:
    if ((thread->args[3] & MAP_ANONYMOUS) == 0) before_read(thread, fd);
    break;
  case TRANSFER:
    before_read(thread, fd);
    before_write(thread, (int)argument(thread, thread->rule->second_fd));
    break;
  case WRITE_BYTES:
  case WRITE_PARTS:
  case WRITE_AT:
  case SEND:
    before_write(thread, fd);
    if (action == SEND && thread->args[4] != 0) give_up("side-effect", "the network");
    break;
  case CONTROL_DEVICE: check_device_request(thread, fd); break;
  case CONTROL_FILE: check_file_request(thread, fd); break;
  case LOCK: check_lock(thread, fd); break;
  case POLL: check_poll(thread); break;
  case SELECT: check_select(thread); break;
  case ON_PROCESS:
    if (fd != 0 && !is_traced_thread(fd)) give_up("outside-input", "another process");
    break;
  case CLONE:
  case CLONE3: check_clone(thread); break;
  case SIGNAL:
    if (!is_traced_thread((pid_t)thread->args[0])) give_up("side-effect", "a signal to another process");
    break;
  case SOCKET:
    if (thread->args[0] != AF_UNIX) give_up("side-effect", "the network");
    break;
  case CONNECT: check_connect(thread); break;
  case COUNT_CORES: note_fact("c"); break;
  case EXECUTE: /* The thread would get the ID of its process, which the kernel tells only to a tracer that reaps its stops. */
    if (syscall(SYS_tgkill, thread->id, thread->id, 0) < 0)
      give_up("unobservable", "a thread that starts a program in its own process");
    break;
  case DEBUG: give_up("unobservable", "a debugger"); break;
  default: break;
  }
}

static void after_call(struct thread *thread, size_t result) {
  static struct iovec parts[IOV_MAX];
  enum action action = thread->rule->action;
  if (has_path(action) && action != EXECUTE) after_path_call(thread);
  if (action == MAP) note_ring(thread, result);
  bool is_cut_short = (action == WRITE_BYTES || action == WRITE_AT) && result < thread->args[2] && S_ISREG(thread->known_file.st_mode);
  if (is_cut_short) give_up("trouble", "a write was cut short");
  if (!(writes(action) || action == TRANSFER) || result == 0) return;
  size_t count = thread->stream == 0 || action == WRITE_AT || action == TRANSFER ? 0 : action == WRITE_PARTS ? thread->args[2] : 1;
  if (action == WRITE_PARTS && count > 0) read_memory(thread, thread->args[1], parts, count * sizeof *parts);
  else parts[0] = (struct iovec){(void *)(uintptr_t)thread->args[1], result};
  after_write(thread, parts, count, result);
}

/* Any other error may come from a lack of space, memory or a working disk, and need not come again. */
static void after_failure(const struct thread *thread, int error) {
  enum { RESTART_FIRST = 512, RESTART_LAST = 516 };
  static const int ORDINARY[] = {
    /* The inputs explain these. */
    ENOENT, ENOTDIR, EISDIR, EEXIST, ENOTEMPTY, ELOOP, ENAMETOOLONG, EACCES, EPERM, ENOEXEC, ENODATA, ENXIO,
    /* A program finds out what a descriptor, a file system or the kernel supports. */
    EINVAL, EBADF, ENOTTY, ESPIPE, ENODEV, ENOTSOCK, EOPNOTSUPP, ENOSYS, EXDEV, EROFS, ERANGE,
    /* Its own processes take turns. */
    EINTR, EAGAIN, EPIPE, ESRCH,
  };
  enum action action = thread->rule->action;
  bool is_ordinary = error >= RESTART_FIRST && error <= RESTART_LAST;
  for (size_t i = 0; i < sizeof ORDINARY / sizeof *ORDINARY; i++) is_ordinary = is_ordinary || ORDINARY[i] == error;
  bool is_at_limit = error == EAGAIN && (action == FORK || action == CLONE || action == CLONE3 || action == MAP || has_path(action));
  if (!thread->is_launcher && (!is_ordinary || is_at_limit)) give_up("trouble", strerror(error));
}

/* Of a launcher, only what it prints and what it becomes are of interest. */
static const struct rule *rule_in_launcher(struct thread *thread, const struct rule *rule) {
  enum action action = rule == NULL ? IGNORED : rule->action;
  if (action == FORK || action == CLONE || action == CLONE3) thread->has_untraced_children = true;
  return action == WRITE_BYTES || action == WRITE_PARTS || action == EXECUTE ? rule : NULL;
}

void handle_call(struct thread *thread) {
  static bool has_begun;
  struct stop stop = {0};
  bool is_irrelevant = thread->is_in_call && (thread->rule == NULL || thread->rule->action == IGNORED);
  thread->is_in_call = false;
  if (is_irrelevant) return;
  /* A thread that has been killed meanwhile does not make its call. */
  if (syscall(SYS_ptrace, GET_SYSCALL_INFO, thread->id, sizeof stop, &stop) < 0 && errno == ESRCH) return;
  if (stop.architecture != OWN_ARCHITECTURE) give_up("unobservable", "a program for another architecture");
  if (stop.operation == AFTER_CALL && thread->rule != NULL && stop.result >= 0) after_call(thread, (size_t)stop.result);
  if (stop.operation == AFTER_CALL && thread->rule != NULL && stop.result < 0) after_failure(thread, (int)-stop.result);
  thread->rule = NULL;
  if (stop.operation != BEFORE_CALL) return;
  thread->is_in_call = true;
  const struct rule *rule = rule_for(stop.number);
  has_begun = has_begun || (rule != NULL && rule->action == EXECUTE);
  if (has_begun && rule == NULL && !thread->is_launcher) give_up("side-effect", text("system call %d", (int)stop.number));
  if (rule == NULL || !(rule->action == READ || writes(rule->action))) thread->known_fd = -1;
  thread->rule = !has_begun ? NULL : thread->is_launcher ? rule_in_launcher(thread, rule) : rule;
  memcpy(thread->args, stop.args, sizeof stop.args);
  note_call_for_cores(thread, rule);
  if (thread->rule != NULL) before_call(thread);
}
