#include "start-fifo.h"

#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "constants.h"
#include "descriptors.h"
#include "monotonic.h"
#include "records/node-state.h"
#include "text.h"

enum { POLL_MS = 5 };

static const char *own_path, *found_path;
static int reader = -1;

static const char *name_of(const char *build, bool may_go_ahead) {
  return text(STARTING_FOLDER "/%s.%s", build, may_go_ahead ? "go" : "wait");
}

int open_start_fifo(const char *build, bool may_go_ahead) {
  const char *path = in_state_directory(name_of(build, may_go_ahead));
  mkdir(in_state_directory(STARTING_FOLDER), 0700);
  if (mkfifo(path, 0600) < 0) return -1;
  own_path = path;
  int deferred = open(in_state_directory(DEFERRED_NODE_FILE), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  if (deferred >= 0) close(deferred);
  /* As a writer, we keep it from reaching its end between two calls. */
  reader = private_descriptor(open(path, O_RDWR | O_NONBLOCK | O_CLOEXEC));
  if (reader < 0) close_start_fifo();
  return reader;
}

void close_start_fifo(void) {
  if (own_path != NULL) unlink(own_path);
  if (reader >= 0) close(reader);
  own_path = NULL, reader = -1;
}

static bool has_reader(const char *path) {
  int fd = open(path, O_WRONLY | O_NONBLOCK | O_CLOEXEC);
  return fd >= 0 && close(fd) == 0;
}

enum start_phase find_start_fifo(void) {
  const char *home = getenv("HG_HOME"), *build = getenv("HG_BUILD");
  if (home == NULL || build == NULL || strchr(build, '/') != NULL) return NODE_KNOWS_BUILD;
  for (enum start_phase phase = MUST_WAIT; phase <= MAY_GO_AHEAD; phase++) {
    found_path = text("%s/%s", home, name_of(build, phase == MAY_GO_AHEAD));
    if (has_reader(found_path)) return phase;
  }
  found_path = NULL;
  return NODE_KNOWS_BUILD;
}

void tell_build(enum early_event event) {
  /* As a reader, we get no SIGPIPE. */
  int fd = found_path == NULL ? -1 : open(found_path, O_RDWR | O_NONBLOCK | O_CLOEXEC);
  if (fd < 0) return;
  write_all(fd, &(char){(char)event}, 1);
  close(fd);
}

void await_end_of_start(void) {
  for (int64_t until = now_ms() + NODE_START_MS; has_reader(found_path) && now_ms() < until;) poll(NULL, 0, POLL_MS);
  found_path = NULL;
}
