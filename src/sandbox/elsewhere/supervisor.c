/* The supervisor for systems without namespaces. It reports that, and the node starts compilers itself. */
#include <errno.h>
#include <unistd.h>

#include "../messages.h"

int main(void) {
  struct report_frame report = {.report = REPORT_READY, .outcome = OUTCOME_FAILED, .step = STEP_UNSUPPORTED, .value = ENOSYS};
  return write(STDOUT_FILENO, &report, sizeof report) == (ssize_t)sizeof report ? 1 : 2;
}
