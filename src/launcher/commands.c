#include "commands.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "agent-socket.h"
#include "children.h"
#include "ending.h"
#include "files.h"
#include "find-compiler.h"
#include "local-slot.h"
#include "prints.h"
#include "received.h"
#include "path-states.h"

/* The first failure not yet reported to the agent. While it is set, file and print commands are ignored. */
static struct {
  enum operation operation;
  int error; /* 0: nothing did. */
} failure;

/* Whether a child has both of our streams, so that the call can end without the agent or a slot. */
static bool has_last_step;

static void fail(enum operation operation, int error) {
  failure.operation = operation;
  failure.error = error == 0 ? EIO : error;
  drop_files();
  discard_prints();
}

void handle_agent_loss(void) {
  int wait_status;
  disconnect_agent();
  if (await_last_step(&wait_status)) exit_with_status(wait_status);
  compile_locally(NODE_LOST);
}

void handle_agent_silence(char *const *args) {
  if (!has_last_step && !take_local_slot(args)) return;
  struct bytes frame = {0};
  begin_frame(&frame, GAVE_UP);
  send_frame(&frame);
  handle_agent_loss();
}

bool send_failure(enum operation operation, int error, uint32_t run) {
  struct bytes frame = {0};
  begin_frame(&frame, FAILED);
  put_u8(&frame, (uint8_t)operation);
  put_u32(&frame, (uint32_t)error);
  put_u32(&frame, run);
  return send_frame(&frame);
}

static void report_failure(enum operation operation, uint32_t run) {
  int error = failure.error;
  failure.error = 0;
  if (!send_failure(operation, error, run)) handle_agent_loss();
}

struct run take_run(struct fields *fields) {
  struct run run = {.number = take_u32(fields)};
  run.out = take_u8(fields);
  run.err = take_u8(fields);
  run.argv = take_list(fields);
  run.env = take_list(fields);
  return run;
}

static bool handle_run(struct fields *fields) {
  struct run run = take_run(fields);
  if (!well_formed(fields) || run.argv[0] == NULL || run.out > DISCARD || run.err > DISCARD) return false;
  bool shows = run.out == INHERIT || run.err == INHERIT;
  /* Buffered output must precede the child's and cannot be taken back, so first check that the program can run. */
  int error = failure.error != 0 ? failure.error : why_not_runnable(run.argv[0]);
  if (error == 0 && shows) flush_prints();
  if (error == 0) error = start_child(&run);
  if (error == 0 && run.out == INHERIT && run.err == INHERIT) has_last_step = true;
  if (error == 0) return true;
  fail(FAILED_RUN, error);
  report_failure(FAILED_RUN, run.number);
  return true;
}

static bool handle_exec(struct fields *fields) {
  char **argv = take_list(fields);
  if (!well_formed(fields) || argv[0] == NULL) return false;
  if (why_not_runnable(argv[0]) != 0) return false;
  flush_prints();
  return exec_program(argv[0], argv, true) == 0;
}

static bool handle_write(struct fields *fields) {
  char *path = take_string(fields);
  uint32_t mode = take_u32(fields);
  uint64_t size = take_u64(fields);
  if (!well_formed(fields) || path[0] == '\0') return false;
  if (failure.error != 0) return true;
  if (file_bytes_remaining() != 0 || !has_room_for_file()) return false;
  int error = begin_file(path, mode, size);
  if (error != 0) fail(FAILED_WRITE, error);
  free(path);
  return true;
}

static bool handle_data(struct fields *fields) {
  size_t count;
  const unsigned char *bytes = take_rest(fields, &count);
  if (failure.error != 0) return true;
  if (count > file_bytes_remaining()) return false;
  int error = add_to_file(bytes, count);
  if (error != 0) fail(FAILED_WRITE, error);
  return true;
}

static bool handle_copy(struct fields *fields) {
  char *path = take_string(fields);
  uint32_t crc = take_u32(fields);
  if (!well_formed(fields) || path[0] == '\0') return false;
  if (failure.error != 0) return true;
  if (file_bytes_remaining() == 0) return false;
  int error = copy_to_file(path, crc);
  if (error != 0) fail(FAILED_WRITE, error);
  free(path);
  return true;
}

static bool handle_commit(struct fields *fields) {
  if (!well_formed(fields)) return false;
  if (failure.error != 0) return true;
  if (file_bytes_remaining() != 0) return false;
  int error = commit_files();
  if (error != 0) fail(FAILED_COMMIT, error);
  return true;
}

static bool handle_temporary(struct fields *fields) {
  char *path = take_string(fields);
  return well_formed(fields) && add_temporary(path);
}

static bool handle_print(struct fields *fields) {
  uint8_t stream = take_u8(fields);
  size_t count;
  const unsigned char *bytes = take_rest(fields, &count);
  if (!well_formed(fields) || (stream != STDOUT_FILENO && stream != STDERR_FILENO)) return false;
  return failure.error != 0 || buffer_print(stream, bytes, count);
}

#ifndef _WIN32
static bool handle_flush(struct fields *fields) {
  char **fallback = take_list(fields);
  if (!well_formed(fields) || fallback[0] == NULL) return false;
  replace_fallback(fallback);
  flush_prints();
  return true;
}

static bool handle_compare(struct fields *fields) {
  uint32_t number = take_u32(fields);
  char **states = take_list(fields);
  if (!well_formed(fields)) return false;
  struct bytes frame = {0};
  begin_frame(&frame, EXITED);
  put_u32(&frame, number);
  put_u8(&frame, 0);
  put_u32(&frame, sees_all(states) ? 0 : 1);
  for (int cost = 0; cost < 3; cost++) put_u64(&frame, 0);
  return send_frame(&frame);
}

static bool handle_stat(struct fields *fields) {
  struct bytes frame = {0};
  begin_frame(&frame, STATS);
  return put_stat_rows(&frame, *fields) && send_frame(&frame);
}
#endif

static bool handle_exit(struct fields *fields) {
  uint32_t code = take_u32(fields);
  if (!well_formed(fields) || code > 255) return false;
  if (failure.error == 0) {
    if (file_bytes_remaining() != 0) return false;
    kill_children();
    int error = commit_files();
    if (error != 0) fail(FAILED_COMMIT, error);
  }
  if (failure.error != 0) {
    report_failure(failure.operation, NO_RUN);
    return true;
  }
  exit_with_code(flush_prints() || code != 0 ? (int)code : 1);
}

static bool handle_kill(struct fields *fields) {
  uint32_t number = take_u32(fields);
  if (!well_formed(fields)) return false;
  kill_child(number);
  return true;
}

#ifndef _WIN32
static bool has_answer;

static bool handle_answer(struct fields *fields) {
  free(take_string(fields));
  return has_answer = well_formed(fields);
}

bool is_sent_back(void) {
  bool was_answered = has_answer;
  has_answer = false;
  return was_answered;
}
#endif

static bool handle_keepalive(struct fields *fields) { return well_formed(fields); }

/* Each handler returns false on a protocol error. */
static const struct {
  uint8_t type;
  bool (*handle)(struct fields *fields);
} HANDLERS[] = {
    {RUN, handle_run},   {EXEC, handle_exec},           {WRITE, handle_write},
    {DATA, handle_data}, {COPY, handle_copy},           {COMMIT, handle_commit},
    {EXIT, handle_exit}, {PRINT, handle_print},         {TEMPORARY, handle_temporary},
    {KILL, handle_kill}, {KEEPALIVE, handle_keepalive},
#ifndef _WIN32
    {FLUSH, handle_flush}, {STAT, handle_stat}, {ANSWER, handle_answer}, {COMPARE, handle_compare},
#endif
};

static bool handle(uint8_t type, struct fields *fields) {
  for (size_t i = 0; i < sizeof HANDLERS / sizeof *HANDLERS; i++) {
    if (HANDLERS[i].type == type) return HANDLERS[i].handle(fields);
  }
  return false;
}

bool repeat_commands(struct fields commands) {
  bool is_done = !commands.bad;
  while (is_done && commands.at < commands.end) {
    struct fields fields = take_fields(&commands);
    uint8_t type = take_u8(&fields);
    is_done = (type == WRITE || type == DATA || type == COPY || type == PRINT) && handle(type, &fields);
  }
  is_done = is_done && failure.error == 0 && file_bytes_remaining() == 0;
  failure.error = 0;
  return is_done;
}

bool handle_commands(void) {
  uint8_t type;
  struct fields fields;
  enum frame_status received;
  while ((received = next_frame(&type, &fields)) == FRAME_READY) {
    if (!handle(type, &fields)) return false;
  }
  return received == FRAME_INCOMPLETE;
}
