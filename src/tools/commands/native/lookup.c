#include "lookup.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../../../launcher/crc32.h"
#include "../../../launcher/monotonic.h"
#include "../../../launcher/records/node-state.h"
#include "../../../launcher/switches.h"
#include "../../../launcher/text.h"
#include "context.h"
#include "replay.h"
#include "reports.h"
#include "states.h"

struct record {
  /* 0 if there is none that holds. */
  enum record_kind kind;
  struct fields rest;
};

static bool holds(struct fields *record) {
  double from_ms, until_ms, now = wall_time_ms();
  take_into(record, &from_ms, sizeof from_ms);
  take_into(record, &until_ms, sizeof until_ms);
  return slots_hold(take_fields(record)) && !record->bad && from_ms <= now && now < until_ms;
}

static struct record read_record(const struct key *key) {
  struct stat file;
  int fd = open_record(key->hex);
  if (fd < 0) return (struct record){0};
  size_t size = fstat(fd, &file) == 0 && file.st_size <= RECORD_MAX_BYTES ? (size_t)file.st_size : 0;
  unsigned char *bytes = reallocate(NULL, size);
  struct fields fields = {bytes, bytes + size, read(fd, bytes, size) != (ssize_t)size};
  close(fd);
  uint32_t crc = take_u32(&fields), of_name = crc32_of(0, (const unsigned char *)key->hex, strlen(key->hex));
  if (fields.bad || crc != crc32_of(of_name, fields.at, (size_t)(fields.end - fields.at)) || !holds(&fields)) return (struct record){0};
  enum record_kind kind = take_u8(&fields);
  struct fields ignored = kind == RECORD_RESULT ? take_fields(&fields) : fields;
  if (kind == RECORD_RESULT && !has_context(ignored, take_text(&fields))) return (struct record){0};
  return (struct record){kind, fields};
}

/* The inputs that `command.looked` covers, in the list's sorted order. */
struct covered {
  const char *input, *state;
};
static struct bytes covered;

bool is_covered(const char *input, const char *state) {
  size_t count = covered.length / sizeof(struct covered);
  const struct covered *found = count == 0 ? NULL : bsearch(&input, covered.at, count, sizeof *found, by_text);
  return found != NULL && strcmp(found->state, state) == 0;
}

/* False if the state of an input cannot be found. */
static bool follow_list(struct fields inputs) {
  struct sha256 hash = begin_sha256();
  struct bytes listed = {0};
  add_text(&hash, command.name.hex);
  while (inputs.at < inputs.end) {
    const char *input = take_text(&inputs), *state = inputs.bad ? NULL : state_of(input);
    if (state == NULL) return false;
    add_text(&hash, input);
    add_text(&hash, state);
    put(&listed, &(struct covered){input, state}, sizeof(struct covered));
  }
  covered = listed;
  command.looked = end_key(&hash);
  return true;
}

static bool are_absent(struct fields paths) {
  while (paths.at < paths.end)
    if (look_at(take_text(&paths)).error != ENOENT || paths.bad) return false;
  return true;
}

static struct key derived_key(const struct key *key, const char *purpose) {
  struct sha256 hash = begin_sha256();
  add_text(&hash, key->hex);
  add_text(&hash, purpose);
  return end_key(&hash);
}

/* Has the node write the record for `command.looked`, if the cache has anything for that. False if the node is lost. */
static bool fetch_record(struct record *record) {
  struct bytes json = begin_query();
  const char *answer = ask(COMMAND_LOOKUP_QUERY, &json);
  *record = answer != NULL && strcmp(answer, "true") == 0 ? read_record(&command.looked) : (struct record){0};
  return answer != NULL;
}

/* False if the node is lost. */
static bool follow_records(bool may_replay) {
  char **list = command.lists;
  for (int step = 0; step < COMMAND_RECORDS_MAX; step++) {
    struct record record = read_record(&command.looked);
    if (record.kind == 0 && !fetch_record(&record)) return false;
    if (record.kind == RECORD_LIST) {
      covered.length = 0;
      *list++ = text("%s", command.looked.hex);
      if (!follow_list(take_fields(&record.rest))) break;
    } else if (record.kind != RECORD_RESULT) {
      break;
    } else if (are_absent(take_fields(&record.rest))) {
      if (may_replay) replay(record.rest);
      break;
    } else {
      /* The command would find one of its temporary files in the way, and may then do something else. */
      command.looked = derived_key(&command.looked, "in the way");
      covered.length = 0;
    }
  }
  return true;
}

bool look_up(void) {
  const char *mode = getenv("HG_CACHE");
  if (mode != NULL && strcmp(mode, "replace") == 0) return true;
  bool may_replay = !is_on("HG_VERIFY") && !is_off(mode);
  struct key name = derived_key(&command.name, "unobserved");
  struct record unobserved = may_replay ? read_record(&name) : (struct record){0};
  command.is_paused = unobserved.kind == RECORD_PAUSED;
  command.is_quick = unobserved.kind == RECORD_QUICK;
  if (command.is_quick) return true;
  if (unobserved.kind != RECORD_UNOBSERVED && !follow_records(may_replay)) return report_start(), false;
  if (unobserved.kind == 0 && may_replay) unobserved = read_record(&name); /* The node may have found one in its cache. */
  if (unobserved.kind == 0 || strcmp(take_text(&unobserved.rest), command.looked.hex) == 0) return true;
  report_from_record(take_text(&unobserved.rest));
  return false;
}
