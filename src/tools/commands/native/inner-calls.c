#include "inner-calls.h"

#include <string.h>
#include <unistd.h>

#include "../../../launcher/text.h"
#include "facts.h"
#include "reports.h"
#include "verdict.h"

/* The call may replace a file that the command has examined. */
void begin_inner_call(void) {
  for (struct entry *entry = latest_entry(); entry != NULL; entry = entry->next) save_state(entry);
}

static int hex_value(char digit) { return digit <= '9' ? digit - '0' : digit - 'a' + 10; }

/* The answer is a JSON string of hexadecimal digits. Spec: src/tools/commands/inner-calls.ts */
static struct fields describe(const struct thread *launcher) {
  struct bytes json = {0}, bytes = {0};
  put_plain(&json, text("{\"tracer\":%d,\"launcher\":%d", getpid(), launcher->id));
  const char *answer = ask("command-inner-call", &json);
  if (answer == NULL || *answer != '"') give_up("inner-call", "");
  for (answer++; answer[0] != '\0' && answer[1] != '\0'; answer += 2) put_u8(&bytes, (uint8_t)(16 * hex_value(answer[0]) + hex_value(answer[1])));
  return (struct fields){bytes.at, bytes.at + bytes.length, false};
}

static void note_output(pid_t thread, const char *path) {
  const struct entry *known = latest_entry();
  struct entry *entry = resolve(thread, path, KEEP_LINK);
  if (entry != NULL && strcmp(entry->path, "/dev/null") == 0) return;
  note_recreated(entry);
  if (entry->now.error == 0 && !has_type(&entry->now, S_IFREG)) give_up("special-output", entry->path);
  if (entry != known && entry == latest_entry() && !is_below_new_directory(entry)) entry->is_compiler_output = true;
  if (entry->is_compiler_output && entry->now.error == 0 && !is_like_new_file(&entry->now)) give_up("special-output", entry->path);
  entry->is_target = true;
}

static void note_input(pid_t thread, const char *input) {
  struct entry *entry = resolve(thread, input + 1, FOLLOW_LINK);
  if (*input == 'n') note_listed(entry);
  if (*input != 'f' || entry == NULL || entry->is_modified || entry->is_foreign) return;
  note_examined(entry);
  /* The file is seen here only after the call has read it. */
  struct timespec changed = entry->before.stat.st_ctim;
  double changed_ms = (double)changed.tv_sec * 1e3 + (double)changed.tv_nsec / 1e6;
  if (has_type(&entry->before, S_IFREG) && changed_ms > command.began_ms) give_up("changed", entry->path);
}

void end_inner_call(const struct thread *launcher) {
  struct fields answer = describe(launcher);
  const char *subject = take_text(&answer);
  struct fields outputs = take_fields(&answer), inputs = take_fields(&answer), others = take_fields(&answer);
  if (!well_formed(&answer)) give_up("inner-call", subject);
  while (outputs.at < outputs.end && !outputs.bad) note_output(launcher->id, take_text(&outputs));
  while (inputs.at < inputs.end && !inputs.bad) note_input(launcher->id, take_text(&inputs));
  while (others.at < others.end && !others.bad) note_learned(take_text(&others));
}
