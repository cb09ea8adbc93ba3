#include "scratch.h"

#include <sys/mman.h>

enum {
  /* Enough for an ordinary PATH or environment. That matters because an exec after `vfork` leaves a mapping to the parent. */
  SMALL_BYTES = 2048,
  /* Linux puts no other stack this close to the main thread's. */
  MAIN_STACK_BYTES = 1024 * 1024
};

static uintptr_t main_stack;

__attribute__((constructor)) static void find_main_stack(void) { main_stack = (uintptr_t)__builtin_frame_address(0); }

static bool is_on_main_stack(void) {
  uintptr_t here = (uintptr_t)__builtin_frame_address(0);
  return (here < main_stack ? main_stack - here : here - main_stack) < MAIN_STACK_BYTES;
}

struct scratch map_scratch(size_t bytes) {
  if (bytes <= SMALL_BYTES || is_on_main_stack()) return (struct scratch){NULL, 0};
  void *mapping = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  return (struct scratch){mapping == MAP_FAILED ? NULL : mapping, bytes};
}

void unmap_scratch(struct scratch *scratch) {
  if (scratch->mapping != NULL) munmap(scratch->mapping, scratch->bytes);
}
