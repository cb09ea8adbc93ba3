#include "pack.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../agent-socket.h"
#include "../crc32.h"
#include "../text.h"
#include "node-state.h"
#include "recorded-paths.h"
#include "sha256.h"

/* This only names a record, so a mistake costs hits and nothing else. The node decides which calls form a set. */
char **masked_arguments(char *const *args) {
  static const char *const BEFORE_OUTPUT[] = {"-o", "-MF", "-MT", "-MQ", NULL};
  static const char *const SOURCES[] = {".c", ".cc", ".cpp", ".cxx", ".c++", ".C", ".m", ".mm", ".S", NULL};
  struct bytes masked = {0};
  bool compiles = false, has_source = false;
  for (const char *before = ""; *args != NULL; before = *args++) {
    const char *name = base_name(*args), *extension = strrchr(name, '.'), *arg = *args;
    compiles |= strcmp(arg, "-c") == 0;
    if (is_listed_word(BEFORE_OUTPUT, before, strlen(before))) {
      arg = "";
    } else if (*arg != '-' && extension != NULL && is_listed_word(SOURCES, extension, strlen(extension))) {
      arg = text("%.*s%s", (int)(name - arg), arg, extension);
      has_source = true;
    }
    put(&masked, &arg, sizeof arg);
  }
  put(&masked, &(char *){NULL}, sizeof(char *));
  return compiles && has_source ? (char **)(void *)masked.at : NULL;
}

/* `bad` is set unless the bytes are there and have this checksum. */
static struct fields read_checked(int fd, off_t offset, uint32_t length, uint32_t seed, uint32_t crc) {
  if (length == 0 || length > RECORD_MAX_BYTES) return (struct fields){.bad = true};
  unsigned char *bytes = reallocate(NULL, length);
  bool is_intact = pread(fd, bytes, length, offset) == (ssize_t)length && crc32_of(seed, bytes, length) == crc;
  return is_intact ? (struct fields){bytes, bytes + length, false} : (struct fields){.bad = true};
}

/* Mirrors `partName` in src/repeats/packs/option-set.ts. */
static void name_part(struct part_search *search) {
  unsigned char digest[DIGEST_BYTES];
  struct sha256 hash = begin_sha256();
  for (char *const *arg = search->args; *arg != NULL; arg++) add_to_sha256(&hash, *arg, strlen(*arg) + 1);
  end_sha256(&hash, digest);
  memcpy(search->name, digest, sizeof search->name);
}

/* The index stays empty if the pack is missing or damaged. */
static void open_pack(struct part_search *search) {
  unsigned char start[8];
  search->pack = take_text(&search->set);
  search->first_checks = take_fields(&search->set);
  search->positions = take_fields(&search->set);
  search->fd = search->set.bad || strlen(search->pack) != 2 * DIGEST_BYTES ? -1 : open_record(search->pack);
  if (search->fd < 0 || pread(search->fd, start, sizeof start, 0) != sizeof start) return;
  struct fields fields = {start, start + sizeof start, false};
  uint32_t length = take_u32(&fields), of_name = crc32_of(0, (const unsigned char *)search->pack, strlen(search->pack));
  struct fields head = read_checked(search->fd, sizeof start, length, of_name, take_u32(&fields));
  if (head.bad) return;
  search->parts_offset = (off_t)sizeof start + length;
  search->table = take_fields(&head);
  search->offsets = take_fields(&head);
  struct fields index = take_fields(&head);
  take_fields(&head);
  if (well_formed(&head)) search->index = index;
  name_part(search);
}

static size_t length_of(struct fields fields) { return (size_t)(fields.end - fields.at); }

static void put_fields(struct bytes *bytes, struct fields fields) {
  if (length_of(fields) > 0) put(bytes, fields.at, length_of(fields));
}

static struct fields fields_of(struct bytes bytes) { return (struct fields){bytes.at, bytes.at + bytes.length, false}; }

/* Appends the table's checks at these positions. False if one is not there, or they take more room than a record could. */
static bool put_checks(struct bytes *checks, const struct part_search *search, struct fields positions) {
  while (positions.at < positions.end && !positions.bad && checks->length <= RECORD_MAX_BYTES) {
    size_t low = take_u8(&positions), skipped = 4 * (low | (size_t)take_u8(&positions) << 8);
    if (skipped > length_of(search->offsets)) return false;
    struct fields offsets = {search->offsets.at + skipped, search->offsets.end, false};
    uint32_t start = take_u32(&offsets), end = take_u32(&offsets);
    if (offsets.bad || start >= end || end > length_of(search->table)) return false;
    put(checks, search->table.at + start, end - start);
  }
  return well_formed(&positions);
}

static const char *argument_at(const struct part_search *search, uint32_t position) {
  char *const *arg = search->args;
  for (; *arg != NULL && position > 0; position--) arg++;
  return *arg == NULL ? "" : *arg;
}

/* Reads the rule for one output. Mirrors `outputPath` in src/repeats/packs/option-set.ts. */
static const char *output_path(const struct part_search *search, struct fields *rules) {
  const char *name = argument_at(search, take_u32(rules));
  if (take_u8(rules)) name = base_name(name);
  const char *suffix = take_text(rules), *extension = strrchr(base_name(name), '.');
  if (*suffix == '\0') return name;
  return text("%.*s%s", (int)(extension == NULL ? strlen(name) : (size_t)(extension - name)), name, suffix);
}

/* Has the node bring the result of a pending part. Returns the part's local section, which is `bad` if the node declines. */
static struct fields ask_for_result(const struct part_search *search, uint32_t id) {
  const char *build = getenv("HG_BUILD"), *name = "";
  if (build != NULL && strpbrk(build, "\"\\") != NULL) return (struct fields){.bad = true};
  for (size_t at = 0; at < sizeof search->name; at++) name = text("%s%02x", name, search->name[at]);
  const char *query = "{\"pack\":\"%s\",\"part\":\"%s\",\"id\":%u,\"build\":\"%s\"}";
  const char *answer = ask_agent(PART_QUERY, text(query, search->pack, name, (unsigned)id, build == NULL ? "" : build));
  if (answer == NULL || *answer++ != '"') return (struct fields){.bad = true};
  size_t count = strspn(answer, "0123456789abcdef") / 2;
  unsigned char *bytes = memset(reallocate(NULL, count + 1), 0, count);
  for (size_t at = 0; at < 2 * count; at++) bytes[at / 2] = (unsigned char)(bytes[at / 2] << 4 | (answer[at] % 16 + (answer[at] > '9' ? 9 : 0)));
  return (struct fields){bytes, bytes + count, false};
}

/* Appends a tab and a text to a terminated string. */
static void add_column(struct bytes *line, const char *column) {
  line->at[line->length - 1] = '\t';
  put(line, column, strlen(column) + 1);
}

/* Turns a local section into the commands that write the outputs. Adds the checks that those need. */
static bool describe_hit(struct part_search *search, struct fields local, struct bytes *checks, struct hit *hit) {
  struct bytes commands = {0}, paths = {0}, about = {0};
  hit->states = take_fields(&local);
  put_fields(checks, take_fields(&local));
  struct fields blobs = take_fields(&local), rules = search->set;
  while (blobs.at < blobs.end && !blobs.bad) {
    struct bytes write = {0}, copy = {0};
    const char *path = output_path(search, &rules);
    begin_frame(&write, WRITE);
    put_string(&write, path);
    put_u32(&write, take_u32(&rules));
    put_u64(&write, take_u32(&blobs));
    end_frame(&write);
    begin_frame(&copy, COPY);
    put_string(&copy, take_text(&blobs));
    put_u32(&copy, take_u32(&blobs));
    end_frame(&copy);
    put_fields(&commands, fields_of(write));
    put_fields(&commands, fields_of(copy));
    put_u8(checks, CHECK_REPLACEABLE);
    put(checks, path, strlen(path) + 1);
    put(&paths, &path, sizeof path);
  }
  put(&paths, &(char *){NULL}, sizeof(char *));
  uint32_t cost_ms = take_u32(&local);
  put(&about, search->summary, strlen(search->summary) + 1);
  add_column(&about, take_text(&local));
  for (struct fields positions = search->positions; positions.at < positions.end && !positions.bad;)
    add_column(&about, argument_at(search, take_u32(&positions)));
  hit->about = (const char *)about.at;
  if (!well_formed(&local) || !well_formed(&blobs) || !well_formed(&rules) || commands.length == 0) return false;
  hit->commands = fields_of(commands);
  search->last = (struct last_run){true, true, cost_ms, (char **)(void *)paths.at};
  return true;
}

static enum record_failure check_part(struct part_search *search, struct fields part, struct hit *hit) {
  struct bytes checks = {0};
  uint8_t state = take_u8(&part);
  *hit = (struct hit){.name = search->pack, .id = take_u32(&part)};
  struct fields positions = take_fields(&part), local = take_fields(&part);
  if (state == PART_UNCHECKED) return FAILURE_UNCHECKED;
  if (part.bad || (state != PART_PENDING && state != PART_READY)) return FAILURE_PACK;
  if (state == PART_READY && !describe_hit(search, local, &checks, hit)) return FAILURE_PACK;
  if (!search->set_holds) return FAILURE_PACK;
  if (state == PART_READY && !slots_hold(hit->states)) return FAILURE_NODE_STATE;
  put_fields(&checks, search->first_checks);
  if (!put_checks(&checks, search, positions)) return FAILURE_PACK;
  hit->paths = fields_of(checks);
  enum record_failure failure = compare_paths(hit->paths);
  if (failure != FAILURE_NONE || state == PART_READY) return failure;
  struct bytes more = {0};
  local = ask_for_result(search, hit->id);
  if (local.bad || !describe_hit(search, local, &more, hit)) return FAILURE_PACK;
  return slots_hold(hit->states) ? compare_paths(fields_of(more)) : FAILURE_NODE_STATE;
}

bool next_part(struct part_search *search, struct hit *hit, enum record_failure *failure) {
  if (search->pack == NULL) open_pack(search);
  while (search->index.at < search->index.end && !search->index.bad) {
    unsigned char name[PART_NAME_BYTES];
    take_into(&search->index, name, sizeof name);
    uint32_t offset = take_u32(&search->index), length = take_u32(&search->index), crc = take_u32(&search->index);
    if (search->index.bad || memcmp(name, search->name, sizeof name) != 0) continue;
    struct fields part = read_checked(search->fd, search->parts_offset + offset, length, 0, crc);
    if (part.bad) continue;
    *failure = check_part(search, part, hit);
    return true;
  }
  if (search->fd >= 0) close(search->fd);
  return false;
}
