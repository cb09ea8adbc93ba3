#include "early-call.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agent-socket.h"
#include "children.h"
#include "compiler-name.h"
#include "constants.h"
#include "ending.h"
#include "local-slot.h"
#include "monotonic.h"
#include "records/call-record.h"
#include "records/node-state.h"
#include "records/sha256.h"
#include "signals.h"
#include "start-fifo.h"
#include "text.h"

/* Makefiles ask for a compiler's version even if they have nothing to do. */
static bool is_query(char *const *args) {
  while (*args != NULL && args[0][0] == '-' && args[0][1] != '\0') args++;
  return *args == NULL;
}

static bool has_extension(const char *path, const char *extension) {
  const char *found = strrchr(base_name(path), '.');
  return found != NULL && strcmp(found, extension) == 0;
}

static bool is_object_or_library(const char *word) {
  const char *version = strstr(base_name(word), ".so.");
  if (version != NULL && strspn(version + 3, ".0123456789") == strlen(version + 3)) return true;
  return strchr(base_name(word), '.') == NULL || has_extension(word, ".o") || has_extension(word, ".a") ||
         has_extension(word, ".so") || has_extension(word, ".dylib");
}

/* The output of a call that only links objects, or else NULL. A link that is worth caching has a record. */
static const char *output_of_link(const struct call *call) {
  const char *output = NULL;
  if (!looks_like_compiler(call->tool) || is_other_compiler(call->tool)) return NULL;
  for (char *const *arg = call->args; *arg != NULL; arg++) {
    bool has_other_input = **arg == '@' || strcmp(*arg, "-") == 0 || strncmp(*arg, "-x", 2) == 0;
    if (strcmp(*arg, "-o") == 0 && arg[1] != NULL) output = *++arg;
    else if (has_other_input || (**arg != '-' && !is_object_or_library(*arg))) return NULL;
  }
  return output;
}

static bool has_object(char *const *outputs) {
  while (*outputs != NULL && !has_extension(*outputs, ".o")) outputs++;
  return *outputs != NULL;
}

/*
 * The outputs of a call that may run at once, or else NULL. They will count as private, and so will all that is made from them.
 * That would cost too much for a precompiled header, or for the objects of a link that peers can help with.
 */
static char **outputs_if_quick(const struct call *call, const struct last_run *last) {
  for (char *const *arg = call->args; *arg != NULL; arg++)
    if (strncmp(*arg, "-flto", strlen("-flto")) == 0) return NULL;
  if (!last->has_state || last->cost_ms > QUICK_CALL_MAX_MS) return NULL;
  const char *linked = output_of_link(call);
  if (linked == NULL || strpbrk(linked, "\t\n") != NULL)
    return last->cost_ms > 0 && last->outputs != NULL && has_object(last->outputs) ? last->outputs : NULL;
  return joined_lists((char *[]){(char *)linked, NULL}, (char *[]){NULL});
}

/* By this, the node recognizes the file even if the build has moved it. Mirrors `headDigest` in src/execution/privacy/file-parts.ts. */
static const char *described(const char *output) {
  static unsigned char head[HEAD_DIGEST_BYTES];
  char digest[DIGEST_HEX_BYTES];
  struct stat file;
  int fd = stat(output, &file) == 0 && S_ISREG(file.st_mode) ? open(output, O_RDONLY | O_CLOEXEC) : -1;
  if (fd < 0) return "";
  ssize_t count = read(fd, head, sizeof head);
  close(fd);
  struct sha256 hash = begin_sha256();
  add_to_sha256(&hash, head, count < 0 ? 0 : (size_t)count);
  end_sha256_in_hex(&hash, digest);
  return text("\t%s\t%lld\t%s", output, (long long)file.st_size, digest);
}

/* Spec: src/repeats/early-calls.ts */
static void report(const struct bytes *hello, char **outputs, double began_ms, int exit_code) {
  struct bytes rest = {0};
  for (size_t at = FRAME_HEAD_BYTES; at < hello->length; at++)
    put(&rest, (char[]){"0123456789abcdef"[hello->at[at] >> 4], "0123456789abcdef"[hello->at[at] & 15]}, 2);
  for (; *outputs != NULL; outputs++) {
    const char *fields = described(*outputs);
    put(&rest, fields, strlen(fields));
  }
  put_u8(&rest, '\0');
  int reports = open_reports();
  append_report(reports, text(EARLY_CALL_REPORT "%.0f\t%.0f\t%d\t%s", began_ms, wall_time_ms() - began_ms, exit_code, (char *)rest.at));
  close(reports);
}

/* The node must hear of the outputs before the build goes on, so the compiler is our child. Returns if it cannot be started. */
static void run_and_report(const struct call *call, char **outputs, enum early_event event) {
  struct bytes hello = {0};
  int reports = open_reports(), status;
  if (reports < 0 || close(reports) < 0 || !put_brief_hello(&hello, call)) return;
  install_signal_handlers(clean_up);
  tell_build(event);
  take_local_slot(call->args);
  set_recursion_guard();
  double began_ms = wall_time_ms();
  struct run run = {.out = INHERIT, .err = INHERIT, .argv = compiler_argv(call), .env = (char *[]){NULL}, .executable = call->compiler};
  if (start_child(&run) != 0 || !await_last_step(&status)) exec_compiler();
  if (WIFEXITED(status)) report(&hello, outputs, began_ms, WEXITSTATUS(status));
  exit_with_status(status);
}

void serve_early_call(const struct call *call) {
  enum start_phase phase = find_start_fifo();
  if (phase == NODE_KNOWS_BUILD) return;
  if (is_query(call->args) && !call->is_followed) exec_compiler();
  if (phase == MAY_GO_AHEAD && !call->is_followed) {
    accept_stopped_node(true);
    struct last_run last = repeat_call(call);
    accept_stopped_node(false);
    char **outputs = outputs_if_quick(call, &last);
    if (outputs != NULL) run_and_report(call, outputs, last.is_compile ? COMPILE_RAN : OTHER_CALL);
  }
  tell_build(OTHER_CALL);
  await_end_of_start();
}
