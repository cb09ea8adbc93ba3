#include "calls.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sched.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

#include "../../../launcher/text.h"
#include "cores.h"
#include "facts.h"
#include "path-calls.h"
#include "streams.h"
#include "verdict.h"

/* `struct ptrace_syscall_info`, which the C libraries name differently. */
struct stop {
  uint8_t operation;
  uint32_t architecture;
  uint64_t instruction, stack;
  union {
    struct {
      uint64_t number, args[6];
    };
    int64_t result;
  };
};
enum { GET_SYSCALL_INFO = 0x420e, BEFORE_CALL = 1, AFTER_CALL = 2 };

/* TCGETS2, which `isatty` uses since glibc 2.42, and FICLONE. */
#define GET_TERMINAL 0x802c542aU
#define CLONE_FILE 0x40049409U

static void read_memory(const struct thread *thread, uint64_t address, void *to, size_t count) {
  if (process_vm_readv(thread->id, &(struct iovec){to, count}, 1, &(struct iovec){(void *)(uintptr_t)address, count}, 1, 0) != (ssize_t)count)
    give_up("unobservable", "a program whose memory cannot be read");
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
  if (request == TCGETS || request == GET_TERMINAL || request == TIOCGPGRP) note_terminal_query(thread, fd, 't');
  else if (request == TIOCGWINSZ) note_terminal_query(thread, fd, 'w');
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

/* From <linux/io_uring.h>, which older systems lack. */
enum { RING_FLAGS_OFFSET = 8, RING_WITHOUT_ARRAY = 1 << 16, RING_REQUESTS_OFFSET = 0x10000000, REQUEST_BYTES = 64, REQUEST_EPOLL_CTL = 29 };
enum { RING_MAX_BYTES = 1024 * REQUEST_BYTES };

/* With other flags, the kernel may take requests without a system call. */
static void check_ring_setup(const struct thread *thread) {
  uint32_t flags;
  read_memory(thread, thread->args[1] + RING_FLAGS_OFFSET, &flags, sizeof flags);
  if ((flags & ~(uint32_t)RING_WITHOUT_ARRAY) != 0) give_up("unobservable", "io_uring");
}

static bool maps_ring(const struct thread *thread) { return thread->rule->action == MAP && thread->args[5] == RING_REQUESTS_OFFSET; }

/* A request can do what any system call does. libuv, and so CMake, only batches its calls of `epoll_ctl` that way. */
static void check_ring(const struct thread *thread, int fd) {
  static unsigned char requests[RING_MAX_BYTES];
  if (fd != thread->ring_fd || thread->ring_bytes == 0 || thread->ring_bytes > sizeof requests) give_up("unobservable", "io_uring");
  read_memory(thread, thread->ring_address, requests, thread->ring_bytes);
  for (size_t at = 0; at < thread->ring_bytes; at += REQUEST_BYTES)
    if (requests[at] != 0 && requests[at] != REQUEST_EPOLL_CTL) give_up("unobservable", "io_uring");
}

static bool is_lock_request(int request) { return request == F_SETLK || request == F_SETLKW || request == F_OFD_SETLK || request == F_OFD_SETLKW; }
static bool has_path(enum action action) { return action >= FIND && action <= LIST; }
static bool writes(enum action action) { return action == WRITE_BYTES || action == WRITE_PARTS || action == WRITE_AT || action == SEND; }

static void before_call(struct thread *thread) {
  enum action action = thread->rule->action;
  int fd = (int)argument(thread, thread->rule->fd);
  if (has_path(action)) before_path_call(thread);
  if (action == READ || action == TRANSFER || (action == MAP && (thread->args[3] & MAP_ANONYMOUS) == 0)) before_read(thread, fd);
  if (writes(action) || action == TRANSFER) before_write(thread, action == TRANSFER ? (int)argument(thread, thread->rule->second_fd) : fd);
  if (action == CONTROL_DEVICE) check_device_request(thread, fd);
  if (action == LOCK || (action == CONTROL_FILE && is_lock_request((int)thread->args[1]))) give_up("side-effect", "a lock");
  if (action == CLONE || action == CLONE3) check_clone(thread);
  if (action == SIGNAL && !is_traced_thread((pid_t)thread->args[0])) give_up("side-effect", "a signal to another process");
  if ((action == SOCKET && thread->args[0] != AF_UNIX) || (action == SEND && thread->args[4] != 0)) give_up("side-effect", "the network");
  if (action == CONNECT) check_connect(thread);
  if (action == SET_UP_RING) thread->ring_bytes = 0;
  if (action == SET_UP_RING) check_ring_setup(thread);
  if (action == ENTER_RING) check_ring(thread, fd);
  if (action == COUNT_CORES) note_fact('c');
  /* The thread would get the ID of its process, which the kernel tells only to a tracer that reaps its stops. */
  if (action == EXECUTE && syscall(SYS_tgkill, thread->id, thread->id, 0) < 0) give_up("unobservable", "a thread that starts a program in its own process");
  if (action == DEBUG) give_up("unobservable", "a debugger");
}

static void after_call(struct thread *thread, size_t result) {
  static struct iovec parts[IOV_MAX];
  enum action action = thread->rule->action;
  if (has_path(action) && action != EXECUTE) after_path_call(thread);
  if (maps_ring(thread)) thread->ring_fd = (int)thread->args[4], thread->ring_address = result, thread->ring_bytes = thread->args[1];
  if (!(writes(action) || action == TRANSFER) || result == 0) return;
  size_t count = thread->stream == 0 || action == WRITE_AT || action == TRANSFER ? 0 : action == WRITE_PARTS ? thread->args[2] : 1;
  if (action == WRITE_PARTS && count > 0) read_memory(thread, thread->args[1], parts, count * sizeof *parts);
  else parts[0] = (struct iovec){(void *)(uintptr_t)thread->args[1], result};
  after_write(thread, parts, count, result);
}

/* Of a launcher, only what it prints and what it becomes are of interest. */
static const struct rule *rule_in_launcher(struct thread *thread, const struct rule *rule) {
  enum action action = rule == NULL ? HARMLESS : rule->action;
  if (action == FORK || action == CLONE || action == CLONE3) thread->has_untraced_children = true;
  return action == WRITE_BYTES || action == WRITE_PARTS || action == EXECUTE ? rule : NULL;
}

static bool needs_result(const struct thread *thread) {
  enum action action = thread->rule == NULL ? HARMLESS : thread->rule->action;
  return has_path(action) || writes(action) || action == TRANSFER || (action == MAP && maps_ring(thread));
}

void handle_call(struct thread *thread) {
  static bool has_begun;
  struct stop stop = {0};
  bool is_irrelevant = thread->is_in_call && !needs_result(thread);
  thread->is_in_call = false;
  if (is_irrelevant) return;
  /* A thread that has been killed meanwhile does not make its call. */
  if (syscall(SYS_ptrace, GET_SYSCALL_INFO, thread->id, sizeof stop, &stop) < 0 && errno == ESRCH) return;
  if (stop.architecture != OWN_ARCHITECTURE) give_up("unobservable", "a program for another architecture");
  if (stop.operation == AFTER_CALL && thread->rule != NULL && stop.result >= 0) after_call(thread, (size_t)stop.result);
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
