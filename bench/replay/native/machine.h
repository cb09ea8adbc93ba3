/* The simulated machine that this process runs on. machine.ts keeps its state up to date. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

/* Must match DATA in programs.ts. */
#define DATA "/usr/lib/apt"

struct machine {
  double updated_ms, cpu_ms;
  /* The part of a core that each compiler gets: less than 1 while there are more compilers than cores. */
  double share;
  double speed, cores;
};

static const volatile struct machine *machine(void) {
  static void *state;
  if (state != NULL) return state;
  int file = open(DATA "/machine/state", O_RDONLY);
  state = mmap(NULL, sizeof(struct machine), PROT_READ, MAP_SHARED, file, 0);
  if (state == MAP_FAILED) abort();
  close(file);
  return state;
}

/* The CPU time of a compiler that has run since the machine started. */
static inline double cpu_clock_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  struct machine state = *machine();
  return state.cpu_ms + state.share * (now.tv_sec * 1e3 + now.tv_nsec / 1e6 - state.updated_ms);
}
