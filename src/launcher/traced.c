#include "platform.h"

#include "traced.h"

#ifdef __linux__
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

#include "constants.h"
#include "descriptors.h"
#include "switches.h"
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

static long tracer_id(void) {
  static const char LABEL[] = "\nTracerPid:";
  static long id = -1;
  if (id >= 0) return id;
  const char *line = strstr(system_text("/proc/self/status"), LABEL);
  return id = line == NULL ? 0 : atol(line + strlen(LABEL));
}

static bool is_tracer_named(const char *line) { return strcmp(system_text(text("/proc/%ld/comm", tracer_id())), line) == 0; }

long command_tracer(void) { return tracer_id() != 0 && is_tracer_named(COMMAND_TRACER_NAME "\n") ? tracer_id() : 0; }

static bool find_tracer(void) {
  if (is_on(IGNORE_TRACER_VARIABLE)) return false;
  /* /proc shows no tracer outside our PID namespace. A page fault can look like a stop, but not twice. */
  if (tracer_id() == 0) return stops_for_signal() && stops_for_signal();
  return !is_tracer_named(OWN_TRACER_NAME "\n") && command_tracer() == 0;
}

bool is_traced(void) {
  static int known = -1;
  if (known < 0) known = find_tracer();
  return known;
}
#else
/* A debugger on macOS does not follow a build's children, and nothing there changes their paths through ptrace. */
bool is_traced(void) { return false; }
long command_tracer(void) { return 0; }
#endif
