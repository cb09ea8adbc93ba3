#include "node-state.h"

#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../agent-socket.h"
#include "../constants.h"
#include "../crc32.h"
#include "../descriptors.h"
#include "../monotonic.h"
#include "../text.h"
#include "../wire.h"
#include "sha256.h"

static int state = -1;
static ino_t state_inode;
static bool checks, accepts_stopped;
static const char *state_directory, *node_view, *state_path;

void accept_stopped_node(bool yes) { accepts_stopped = yes; }

bool open_node_state(const char *folder) {
  static unsigned char head[STATE_HEAD_BYTES];
  if (state >= 0) close(state);
  state_path = text("%s/" STATE_NAME, folder);
  state = private_descriptor(open(state_path, O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  if (state < 0) return false;
  struct stat file;
  /* Records make us write files, so nobody else may have chosen their directory. */
  if (fstat(state, &file) == 0 && file.st_uid == user_id() && read(state, head, sizeof head) == sizeof head) {
    struct fields fields = {head, head + sizeof head, false};
    uint32_t format = take_u32(&fields), pid = take_u32(&fields);
    state_inode = file.st_ino;
    checks = take_u8(&fields);
    state_directory = take_text(&fields);
    node_view = take_text(&fields);
    bool is_usable = pid == 0 ? accepts_stopped : pid <= INT_MAX && kill((pid_t)pid, 0) == 0;
    if (!fields.bad && format == RECORD_FORMAT && is_usable) return true;
  }
  close(state);
  state = -1;
  return false;
}

struct fields read_saved_builds(void) {
  const off_t start = STATE_HEAD_BYTES + 4 * (STATE_SLOTS + MARK_SLOTS + 2 * CONFIRMED_ANSWERS);
  struct stat file;
  bool has_builds = fstat(state, &file) == 0 && file.st_size > start && file.st_size - start <= RECORD_MAX_BYTES;
  size_t size = has_builds ? (size_t)(file.st_size - start) : 0;
  unsigned char *bytes = reallocate(NULL, size + 1);
  return (struct fields){bytes, bytes + size, pread(state, bytes, size, start) != (ssize_t)size};
}

void remove_stopped_state(void) {
  struct stat named;
  if (stat(state_path, &named) == 0 && named.st_ino == state_inode) unlink(state_path);
}

int open_reports(void) {
  struct stat file;
  int reports = private_descriptor(open(in_state_directory(REPORTS_NAME), O_WRONLY | O_APPEND | O_NONBLOCK | O_CLOEXEC));
  if (reports < 0 || (fstat(reports, &file) == 0 && file.st_size < REPORTS_MAX_BYTES)) return reports;
  close(reports);
  return -1;
}

/* One write keeps the line in one piece. The first newline ends a line that a full disk has cut short. */
bool append_report(int reports, const char *line) {
  const char *whole = text("\n%s\n", line);
  return write(reports, whole, strlen(whole)) == (ssize_t)strlen(whole);
}

bool node_checks_records(void) { return checks; }

bool node_sees_our_files(void) { return strcmp(node_view, file_view()) == 0; }

char *in_state_directory(const char *name) { return text("%s/%s", state_directory, name); }

static bool read_slot(uint32_t slot, uint32_t *value) {
  unsigned char bytes[4];
  struct fields fields = {bytes, bytes + sizeof bytes, false};
  if (pread(state, bytes, sizeof bytes, STATE_HEAD_BYTES + 4 * (off_t)slot) != sizeof bytes) return false;
  *value = take_u32(&fields);
  return true;
}

static bool slot_holds(uint32_t slot, uint32_t value) {
  uint32_t found;
  return read_slot(slot, &found) && found == value;
}

bool is_marked(const unsigned char *digest) {
  struct fields mark = {digest, digest + DIGEST_BYTES, false};
  uint32_t slot = STATE_SLOTS + take_u32(&mark) % MARK_SLOTS;
  return slot_holds(slot, take_u32(&mark) | 1);
}

/* Mirrors `isPathVariable` in src/inputs/node-state.ts. */
static bool is_path_variable(const char *entry) {
  const char *value = strchr(entry, '=');
  if (has_start(entry, "PATH=")) return true;
  if (value == NULL || value == entry || value[1] != '/') return false;
  return !has_start(entry, "PWD=") && !has_start(entry, "OLDPWD=") && !has_start(entry, "_=") && !has_start(entry, "HG_");
}

static uint32_t sum_of_path_variables(void) {
  uint32_t sum = 0;
  for (char **entry = environ; *entry != NULL; entry++)
    if (is_path_variable(*entry)) sum += crc32_of(0, (const unsigned char *)*entry, strlen(*entry));
  return sum;
}

bool is_answer_confirmed(const char *digest) {
  const char *build = getenv("HG_BUILD");
  if (build == NULL) build = "";
  unsigned char bytes[DIGEST_BYTES];
  struct sha256 hash = begin_sha256();
  char *confirmed = text("%s %s %u", digest, build, (unsigned)sum_of_path_variables());
  add_to_sha256(&hash, confirmed, strlen(confirmed));
  free(confirmed);
  end_sha256(&hash, bytes);
  struct fields mark = {bytes, bytes + sizeof bytes, false};
  uint32_t slot = STATE_SLOTS + MARK_SLOTS + 2 * (take_u32(&mark) % CONFIRMED_ANSWERS), seconds;
  if (!read_slot(slot + 1, &seconds) || !slot_holds(slot, take_u32(&mark) ^ seconds)) return false;
  double age_ms = wall_time_ms() - 1000.0 * seconds;
  return age_ms >= 0 && age_ms < (*build == '\0' ? ANSWER_OUTSIDE_BUILD_MS : ANSWER_IN_BUILD_MS);
}

bool slots_hold(struct fields states) {
  while (states.at < states.end) {
    uint32_t slot = take_u32(&states), value = take_u32(&states);
    if (states.bad || !slot_holds(slot, value)) return false;
  }
  return !states.bad;
}

int open_record(const char *name) {
  return open(in_state_directory(text(RECORDS_FOLDER "/%.2s/%s", name, name + 2)), O_RDONLY | O_NONBLOCK | O_CLOEXEC);
}
