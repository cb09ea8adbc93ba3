#include "call-record.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../agent-socket.h"
#include "../commands.h"
#include "../crc32.h"
#include "../descriptors.h"
#include "../ending.h"
#include "../fatal.h"
#include "../files.h"
#include "../monotonic.h"
#include "../prints.h"
#include "../received.h"
#include "../signals.h"
#include "../start-fifo.h"
#include "../text.h"
#include "node-state.h"
#include "recorded-paths.h"
#include "recorded-variables.h"
#include "sha256.h"

/* One version of a call's record. Spec: src/repeats/record-format.ts. */
struct record {
  char name[DIGEST_HEX_BYTES];
  uint32_t crc;
  struct fields states, variables, paths, commands;
  const char *summary;
  /* Why the versions so far were not used, a byte for each. */
  const char *failures;
  struct last_run last;
};

/* The names of whole records and of option sets differ in `kind`. */
static bool name_record(const struct call *call, const char *kind, struct record *record) {
  struct bytes described = {0};
  put_u32(&described, RECORD_FORMAT);
  put(&described, kind, strlen(kind));
  if (!describe_call(&described, call)) return false;
  struct sha256 hash = begin_sha256();
  add_to_sha256(&hash, described.at, described.length);
  end_sha256_in_hex(&hash, record->name);
  return true;
}

/* Reads the version at `offset`, and moves on to the next. False at the end, and if it is damaged. */
static bool read_version(int fd, off_t *offset, struct record *record) {
  static struct bytes body;
  unsigned char head[12];
  if (pread(fd, head, sizeof head, *offset) != sizeof head) return false;
  struct fields fields = {head, head + sizeof head, false};
  uint32_t length = take_u32(&fields), details_length = take_u32(&fields);
  record->crc = take_u32(&fields);
  if (length == 0 || length > RECORD_MAX_BYTES || details_length > RECORD_MAX_BYTES) return false;
  if (pread(fd, make_room(&body, length), length, *offset + (off_t)sizeof head) != (ssize_t)length) return false;
  *offset += (off_t)(sizeof head + length + details_length);
  fields = (struct fields){body.at, body.at + length, false};
  record->states = take_fields(&fields);
  record->variables = take_fields(&fields);
  record->paths = take_fields(&fields);
  record->commands = take_fields(&fields);
  record->summary = take_text(&fields);
  uint32_t of_name = crc32_of(0, (const unsigned char *)record->name, strlen(record->name));
  return well_formed(&fields) && crc32_of(of_name, body.at, length) == record->crc;
}

static enum record_failure compare(const struct record *record) {
  if (!slots_hold(record->states)) return FAILURE_NODE_STATE;
  enum record_failure failure = compare_variables(record->variables);
  return failure != FAILURE_NONE ? failure : compare_paths(record->paths);
}

static void note_failure(struct record *record, enum record_failure failure) {
  record->failures = text("%s%c", record->failures, (int)failure);
}

/* The names of a summary's outputs. NULL if one has to be unescaped. */
static char **outputs_in(const char *summary) {
  static const char NAME[] = "{\"name\":\"";
  struct bytes names = {0};
  const char *at = strstr(summary, ",\"outputs\":[{"), *end = at == NULL ? NULL : strstr(at, "],\"inputs\":");
  while (end != NULL && (at = strstr(at, NAME)) != NULL && at < end) {
    at += sizeof NAME - 1;
    char *name = text("%.*s", (int)strcspn(at, "\""), at);
    if (strchr(name, '\\') != NULL) return NULL;
    put(&names, &name, sizeof name);
  }
  put(&names, &(char *){NULL}, sizeof(char *));
  return (char **)(void *)names.at;
}

/* The summary is JSON, in whose texts a quote is always escaped. Spec: src/repeats/hit-summary.ts. */
static void note_last_run(struct record *record) {
  const char *cost = strstr(record->summary, ",\"costMs\":");
  record->last.cost_ms = cost == NULL ? 0 : (double)strtol(strchr(cost, ':') + 1, NULL, 10);
  record->last.outputs = outputs_in(record->summary);
  record->last.is_compile = strstr(record->summary, ",\"compile\":true") != NULL;
}

static bool find_version(struct record *record) {
  int fd = open_record(record->name);
  if (fd < 0) return false;
  bool is_found = false;
  off_t offset = 0;
  for (int read = 0; !is_found && read < RECORD_VERSIONS_MAX && read_version(fd, &offset, record); read++) {
    enum record_failure failure = compare(record);
    is_found = failure == FAILURE_NONE;
    if (read == 0 || is_found) note_last_run(record);
    if (!is_found) note_failure(record, failure);
  }
  close(fd);
  return is_found;
}

static bool read_latest_version(struct record *record) {
  int fd = open_record(record->name);
  if (fd < 0) return false;
  bool is_read = read_version(fd, &(off_t){0}, record);
  close(fd);
  return is_read;
}

/* Has the node plan the call. If its answer differs although the record still holds, the record is wrong. */
static bool is_confirmed(const struct call *call, const struct record *record, const struct hit *hit) {
  uint8_t type;
  struct fields fields;
  name_record_in_hello((struct named_record){text("%s", hit->name), "", "", hit->id, RECORD_IS_CHECK});
  bool is_sent = connect_to_agent() && send_hello(call);
  bool differs = is_sent && await_frame(&type, &fields, LAUNCHER_SILENCE_MS) && type == ANSWER;
  const char *difference = differs ? take_string(&fields) : NULL;
  disconnect_agent();
  discard_received();
  if (differs && compare(record) == FAILURE_NONE && slots_hold(hit->states) && compare_paths(hit->paths) == FAILURE_NONE)
    fatal(EXIT_NO_FALLBACK, NULL, "the node does not confirm a call record: %s", difference);
  return !differs;
}

/* The node hears of the outputs before they appear, and again when they are in place. Spec: src/repeats/reports.ts. */
static void repeat(const struct hit *hit, bool is_compile, double began_ms) {
  const char *build = getenv("HG_BUILD");
  if (build != NULL && strpbrk(build, "\t\n") != NULL) return;
  int reports = open_reports();
  if (reports < 0) return;
  const char *id = text("%lld\t%ld", (long long)(began_ms * 1000), (long)getpid());
  const char *about = text("%s\t%s\t%u\t%s\t%s", id, hit->name, (unsigned)hit->id, build ? build : "", hit->about);
  if (repeat_commands(hit->commands) && append_report(reports, about)) {
    bool is_written = commit_files() == 0;
    append_report(reports, text("%s\t%lld", id, is_written ? (long long)((wall_time_ms() - began_ms) * 1000) : -1));
    if (is_written) tell_build(is_compile ? COMPILE_CACHED : OTHER_CALL);
    if (is_written) exit_with_code(flush_prints() ? 0 : 1);
  }
  drop_files();
  discard_prints();
  close(reports);
}

static bool is_retry;

/* Returns if the hit could not be repeated. */
static void try_hit(const struct call *call, struct record *record, const struct hit *hit, double began_ms) {
  install_signal_handlers(clean_up);
  if (!node_checks_records() || is_confirmed(call, record, hit)) repeat(hit, record->last.is_compile, began_ms);
  restore_signals();
  note_failure(record, FAILURE_OUTPUTS);
}

/* Tries the parts for a call in the pack of its option set. Notes that set in `named`. */
static void try_option_set(const struct call *call, struct record *own, struct named_record *named, double began_ms) {
  struct record set = {.failures = ""};
  struct call masked = *call;
  masked.args = masked_arguments(call->args);
  if (masked.args == NULL || !name_record(&masked, "set", &set)) return;
  bool holds = find_version(&set);
  if (holds) set.failures = "";
  bool is_known = holds || read_latest_version(&set);
  struct part_search search = {.set = set.commands, .summary = set.summary, .args = call->args, .set_holds = holds};
  struct hit hit;
  enum record_failure failure;
  while (is_known && next_part(&search, &hit, &failure)) {
    if (search.last.cost_ms > 0) own->last = search.last;
    set.last.is_compile = true;
    if (failure == FAILURE_NONE) try_hit(call, &set, &hit, began_ms);
    else if (holds) note_failure(&set, failure);
  }
  own->failures = set.failures;
  named->set = text("%s", set.name);
  named->flags = is_retry ? RECORD_IS_RETRY : holds ? RECORD_SET_HOLDS : 0;
}

struct last_run repeat_call(const struct call *call) {
  struct record record = {.failures = ""};
  struct named_record named = {.set = ""};
  double began_ms = wall_time_ms();
  if (call->is_followed || !find_agent(open_node_state) || !name_record(call, "", &record)) return record.last;
  record.last.has_state = node_sees_our_files();
  if (!record.last.has_state) note_failure(&record, FAILURE_CONTAINER);
  if (record.last.has_state) try_option_set(call, &record, &named, began_ms);
  if (record.last.has_state && find_version(&record)) {
    struct hit hit = {record.name, record.crc, record.summary, .commands = record.commands};
    try_hit(call, &record, &hit, began_ms);
  }
  named.name = text("%s", record.name);
  named.failures = record.failures;
  name_record_in_hello(named);
  return record.last;
}

void repeat_call_again(const struct call *call) {
  is_retry = true;
  repeat_call(call);
}
