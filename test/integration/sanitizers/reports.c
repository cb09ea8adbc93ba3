/*
 * Copies all that a sanitizer prints into the file REPORTS, whose first bytes count the rest. The file is mapped, so a
 * report also arrives from a process that has closed its descriptors, changed its user or entered a sandbox.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#ifndef REPORTS
#define REPORTS "reports"
#endif

static struct {
  uint32_t length;
  char text[];
} *reports;
static size_t capacity;

__attribute__((constructor)) static void map_reports(void) {
  int file = open(REPORTS, O_RDWR);
  size_t bytes = (size_t)lseek(file, 0, SEEK_END);
  reports = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (reports == MAP_FAILED) abort();
  capacity = bytes - sizeof *reports;
  close(file);
}

void __sanitizer_on_print(const char *text) {
  for (; capacity > 0 && *text != '\0'; text++) {
    uint32_t at = __atomic_fetch_add(&reports->length, 1, __ATOMIC_RELAXED);
    if (at < capacity) reports->text[at] = *text;
  }
}

/* These programs leave their memory to the end of the process, and the leak check needs ptrace and /proc. */
const char *__asan_default_options(void) { return "detect_leaks=0:detect_stack_use_after_return=1"; }
