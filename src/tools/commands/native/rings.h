/*
 * A request to an io_uring can do what any system call does. libuv, and so Node.js and CMake, only batches its calls of
 * `epoll_ctl` that way. Any other request ends the observation.
 */
#ifndef HG_RINGS_H
#define HG_RINGS_H

#include "threads.h"

/* Call the first before each system call, and the second after each successful `mmap`. */
void check_rings(const struct thread *thread);
void note_ring(const struct thread *thread, uint64_t address);

/* Call this when the command has ended. */
void check_rings_closed(void);

#endif
