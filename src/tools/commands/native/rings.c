#include "rings.h"

#include <stdlib.h>
#include <string.h>

#include "../../../launcher/descriptors.h"
#include "../../../launcher/text.h"
#include "verdict.h"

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
static size_t count;

static _Noreturn void refuse(void) { give_up("unobservable", "io_uring"); }

static pid_t process_of(const struct thread *thread) {
  const char *line = strstr(system_text(text("/proc/%d/status", thread->id)), "\nTgid:");
  if (line == NULL) refuse();
  return atoi(line + strlen("\nTgid:"));
}

void note_ring(const struct thread *thread, uint64_t address) {
  if (thread->args[5] != REQUESTS_OFFSET) return;
  if (count == RINGS_MAX || thread->args[1] > RING_MAX_BYTES) refuse();
  rings[count++] = (struct ring){process_of(thread), (int)thread->args[4], address, thread->args[1]};
}

static void check_requests(const struct thread *thread, const struct ring *ring) {
  static unsigned char requests[RING_MAX_BYTES];
  read_memory(thread, ring->address, requests, ring->bytes);
  for (size_t at = 0; at < ring->bytes; at += REQUEST_BYTES)
    if (requests[at] != REQUEST_NOTHING && requests[at] != REQUEST_EPOLL_CTL) refuse();
}

static void check_setup(const struct thread *thread) {
  uint32_t flags;
  read_memory(thread, thread->args[1] + FLAGS_OFFSET, &flags, sizeof flags);
  if ((flags & ~(uint32_t)(WITH_POLLING_THREAD | WITHOUT_ARRAY)) != 0) refuse();
}

/* A polling thread takes requests without a system call. They stay in the array, so that is also checked when it goes away. */
void check_rings(const struct thread *thread) {
  enum action action = thread->rule->action;
  if (action == SET_UP_RING) check_setup(thread);
  bool is_entered = false, ends_process = action == END_PROCESS || action == EXECUTE;
  for (size_t i = count; i-- > 0;) {
    bool enters = action == ENTER_RING && rings[i].fd == (int)thread->args[0];
    bool unmaps = action == UNMAP && rings[i].address - thread->args[0] < thread->args[1];
    if (!(enters || unmaps || ends_process) || rings[i].process != process_of(thread)) continue;
    check_requests(thread, &rings[i]);
    if (enters) is_entered = true;
    else rings[i] = rings[--count];
  }
  if (action == ENTER_RING && !is_entered) refuse();
}

void check_rings_closed(void) {
  if (count > 0) refuse();
}
