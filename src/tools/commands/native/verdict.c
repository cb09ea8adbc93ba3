#include "verdict.h"

#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

struct verdict *verdict;
void (*before_leaving)(void);

bool share_verdict(void) {
  verdict = mmap(NULL, sizeof *verdict, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (verdict != MAP_FAILED) verdict->cpu_ms = -1;
  return verdict != MAP_FAILED;
}

void give_up(const char *reason, const char *cause) {
  snprintf(verdict->cause, sizeof verdict->cause, "%s", cause);
  snprintf(verdict->reason, sizeof verdict->reason, "%s", reason);
  if (before_leaving != NULL) before_leaving();
  _exit(0);
}
