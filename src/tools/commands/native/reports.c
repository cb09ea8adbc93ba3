#include "reports.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../../../launcher/agent-socket.h"
#include "../../../launcher/monotonic.h"
#include "../../../launcher/records/node-state.h"
#include "../../../launcher/text.h"
#include "../../../launcher/utc-offset.h"
#include "context.h"

void put_plain(struct bytes *json, const char *text) { put(json, text, strlen(text)); }

void put_quoted(struct bytes *json, const char *quoted) {
  put_u8(json, '"');
  for (const unsigned char *at = (const unsigned char *)quoted; *at != '\0'; at++) {
    if (*at < ' ') put_plain(json, text("\\u%04x", *at));
    else if (*at == '"' || *at == '\\') put_u8(json, '\\');
    if (*at >= ' ') put_u8(json, *at);
  }
  put_plain(json, "\",");
}

void put_member(struct bytes *json, const char *name, const char *value) {
  put_plain(json, text("\"%s\":", name));
  put_quoted(json, value);
}

/* Ends an object or a list with `bracket`, and adds a comma. */
static void put_end(struct bytes *json, char bracket) {
  if (json->at[json->length - 1] == ',') json->length--;
  put(json, (char[]){bracket, ','}, 2);
}

void put_texts(struct bytes *json, const char *name, char *const *texts) {
  put_plain(json, text("\"%s\":[", name));
  while (*texts != NULL) put_quoted(json, *texts++);
  put_end(json, ']');
}

void put_items(struct bytes *json, const char *name, const struct bytes *items, const char *brackets) {
  put_plain(json, text("\"%s\":%c", name, brackets[0]));
  if (items->length > 0) put(json, items->at, items->length);
  put_end(json, brackets[1]);
}

/* The start of the command as its user would recognize it. */
static const char *shown_command(void) {
  char **argv = command.argv;
  bool is_script = argv[1] != NULL && strcmp(argv[1], "-c") == 0 && argv[2] != NULL && argv[3] == NULL;
  struct bytes line = {0};
  for (argv += is_script ? 2 : 0; *argv != NULL && line.length < COMMAND_SHOWN_MAX_BYTES; argv++) put_plain(&line, text("%s ", *argv));
  size_t length = line.length > COMMAND_SHOWN_MAX_BYTES ? COMMAND_SHOWN_MAX_BYTES : line.length - 1;
  while (length > 0 && (line.at[length] & 0xc0) == 0x80) length--; /* Not within a character. */
  return text("%.*s", (int)length, line.at);
}

static struct bytes begin_message(char *const *variables) {
  struct bytes json = {0};
  put_u8(&json, '{');
  put_member(&json, "name", command.name.hex);
  put_member(&json, "looked", command.looked.hex);
  put_texts(&json, "lists", command.lists);
  put_plain(&json, text("\"isPaused\":%s,", command.is_paused ? "true" : "false"));
  long long since_ms = command.first_file_time.tv_sec * 1000LL + command.first_file_time.tv_nsec / 1000000;
  put_plain(&json, text("\"writesFromMs\":%lld,", since_ms));
  put_member(&json, "command", shown_command());
  put_member(&json, "cwd", command.cwd);
  put_texts(&json, "env", variables);
  return json;
}

struct bytes begin_query(void) {
  struct bytes json = begin_message(environ);
  put_texts(&json, "context", context_items());
  put_texts(&json, "directories", command.build_directories);
  put_member(&json, "utcOffset", utc_offset_entry() == NULL ? "" : utc_offset_entry());
  return json;
}

static const char *whole_text(struct bytes *json) {
  put_end(json, '}');
  json->at[json->length - 1] = '\0';
  return (const char *)json->at;
}

static bool was_silent(void) {
  struct stat mark;
  double age_ms = stat(in_state_directory(SILENT_NODE_NAME), &mark) < 0 ? -1 : wall_time_ms() - 1000.0 * (double)mark.st_mtime;
  return age_ms >= 0 && age_ms < SILENT_NODE_MS;
}

const char *ask(const char *query, struct bytes *json) {
  int64_t began_ms = now_ms();
  if (was_silent()) return NULL;
  const char *answer = ask_agent(query, whole_text(json));
  while (answer != NULL && strncmp(answer, "{\"pending\":", strlen("{\"pending\":")) == 0)
    answer = now_ms() - began_ms < COMMAND_ANSWER_MAX_MS ? ask_agent("command-answer", answer) : NULL;
  if (answer == NULL && now_ms() - began_ms >= LAUNCHER_SILENCE_MS)
    close(open(in_state_directory(SILENT_NODE_NAME), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  return answer;
}

/* A report stays on disk for a while, so it has only the variables that say where its build's data may go. */
static struct bytes begin_report(void) { return begin_message(build_variables()); }

static bool send_report(struct bytes *json) {
  int reports = open_reports();
  bool is_sent = append_report(reports, text(COMMAND_REPORT "%s", whole_text(json)));
  close(reports);
  return is_sent;
}

bool report_from_record(const char *summary) {
  struct bytes json = begin_report();
  put_plain(&json, summary);
  return send_report(&json);
}

void report_start(void) {
  struct bytes json = begin_report();
  send_report(&json);
}

void report_run(const char *reason, const char *cause, double cpu_ms) {
  struct bytes json = begin_report();
  put_plain(&json, "\"ran\":{");
  put_member(&json, "reason", reason);
  put_member(&json, "cause", cause);
  put_plain(&json, text("\"cpuMs\":%ld}", (long)cpu_ms));
  send_report(&json);
}
