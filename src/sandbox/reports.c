#include "reports.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

off_t printed_max;

int write_all(int file, const void *bytes, size_t count) {
  for (size_t sent = 0; sent < count;) {
    ssize_t written = write(file, (const char *)bytes + sent, count - sent);
    if (written < 0 && errno != EINTR) return -1;
    if (written > 0) sent += (size_t)written;
  }
  return 0;
}

/* If the write fails, the node is gone, so exit, which kills all sandboxes. */
static void send_bytes(const void *bytes, size_t count) {
  if (write_all(STDOUT_FILENO, bytes, count) != 0) exit(1);
}

void send_report(struct report_frame report) { send_bytes(&report, sizeof report); }

void report_failure(uint32_t report, uint32_t number, struct failure failure) {
  send_report((struct report_frame){
      .report = report, .sandbox = number, .outcome = OUTCOME_FAILED, .step = failure.step, .value = (uint32_t)failure.error});
}

int bounded_file(void) {
  int file = memfd_create("printed", MFD_CLOEXEC | MFD_ALLOW_SEALING);
  if (file < 0) return -1;
  if (ftruncate(file, printed_max) == 0 && fcntl(file, F_ADD_SEALS, F_SEAL_GROW | F_SEAL_SHRINK) == 0) return file;
  return close(file), -1;
}

uint32_t printed_bytes(int file) {
  off_t offset = lseek(file, 0, SEEK_CUR);
  return offset <= 0 ? 0 : (uint32_t)(offset > printed_max ? printed_max : offset);
}

void send_output(int file, uint32_t bytes) {
  char buffer[16384];
  for (uint32_t sent = 0; sent < bytes;) {
    ssize_t got = pread(file, buffer, bytes - sent < sizeof buffer ? bytes - sent : sizeof buffer, sent);
    if (got <= 0) exit(1);
    send_bytes(buffer, (size_t)got);
    sent += (uint32_t)got;
  }
}
