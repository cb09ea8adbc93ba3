/*
 * Temporary arrays for code that runs inside other programs. `malloc` is not safe in a `vfork` child, and a thread may
 * have only 16 KiB of stack. So outside the main thread, a large array gets a mapping of its own.
 */
#pragma once

#include "platform.h"

/* Declares `name`, which points to `count` elements until its block ends. `count` must not be 0. */
#define SCRATCH(type, name, count)                                                                                   \
  size_t name##_count = (count);                                                                                     \
  struct scratch name##_scratch __attribute__((cleanup(unmap_scratch))) = map_scratch(name##_count * sizeof(type)); \
  type name##_on_stack[name##_scratch.mapping == NULL ? name##_count : 1];                                           \
  type *name = name##_scratch.mapping == NULL ? name##_on_stack : name##_scratch.mapping

struct scratch {
  void *mapping; /* NULL if the array belongs on the stack. */
  size_t bytes;
};

struct scratch map_scratch(size_t bytes);
void unmap_scratch(struct scratch *scratch);
