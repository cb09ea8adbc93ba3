#include "platform.h"

#include "traced.h"

#ifdef __linux__
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

#include "constants.h"
#include "descriptors.h"
#include "text.h"

static long voluntary_switches(void) {
  struct rusage usage;
  return getrusage(RUSAGE_SELF, &usage) == 0 ? usage.ru_nvcsw : 0;
}

/* The kernel discards an ignored signal, unless there is a tracer: then the process stops for it (ptrace(2)). */
static bool stops_for_signal(void) {
  sigset_t blocked;
  if (sigprocmask(SIG_BLOCK, NULL, &blocked) < 0 || sigismember(&blocked, SIGURG)) return false;
  long before = voluntary_switches();
  return raise(SIGURG) == 0 && voluntary_switches() > before;
}

static bool find_tracer(void) {
  static const char LABEL[] = "\nTracerPid:";
  const char *ignores = getenv(IGNORE_TRACER_VARIABLE);
  if (ignores != NULL && *ignores != '\0' && !is_off(ignores)) return false;
  const char *line = strstr(system_text("/proc/self/status"), LABEL);
  long tracer = line == NULL ? 0 : atol(line + strlen(LABEL));
  /* /proc shows no tracer outside our PID namespace. A page fault can look like a stop, but not twice. */
  if (tracer == 0) return stops_for_signal() && stops_for_signal();
  return strcmp(system_text(text("/proc/%ld/comm", tracer)), OWN_TRACER_NAME "\n") != 0;
}

bool is_traced(void) {
  static int known = -1;
  if (known < 0) known = find_tracer();
  return known;
}
#else
/* A debugger on macOS does not follow a build's children, and nothing there changes their paths through ptrace. */
bool is_traced(void) { return false; }
#endif
