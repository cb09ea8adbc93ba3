#include "asking-programs.h"

#include <string.h>

#include "../../../launcher/text.h"
#include "facts.h"
#include "origin.h"
#include "verdict.h"

/* Without an input, the answer changes all the time. Rust's `date` needs its row: it uses no calendar function of glibc. */
static const struct {
  const char *name, *input;
} PROGRAMS[] = {
  {"hostname", "mhost"}, {"dnsdomainname", "mhost"}, {"domainname", "mhost"}, {"hostid", "mhost"}, {"date", "d"},
  {"id", "mprivileges"}, {"groups", "mprivileges"}, {"prlimit", "mlimits"}, {"getconf", "mlimits"}, {"getconf", "mmemory"},
  {"getconf", "mprocessor"}, {"tty", NULL}, {"df", NULL}, {"free", NULL}, {"mount", NULL}, {"findmnt", NULL},
};

/* Whether `uname` has only these short options. The system and the architecture are part of every command's name. */
static bool has_only(struct fields arguments, const char *letters) {
  while (arguments.at < arguments.end && !arguments.bad) {
    const char *argument = take_text(&arguments);
    if (*argument != '-' || argument[1 + strspn(argument + 1, letters)] != '\0') return false;
  }
  return true;
}

void note_question(const struct thread *thread) {
  static const char *const MULTI_CALL[] = {"busybox", "coreutils", "toybox", NULL};
  struct fields arguments = strings_of(thread->id, "cmdline");
  const char *name = base_name(take_text(&arguments));
  if (matches_any(name, MULTI_CALL)) name = take_text(&arguments);
  if (strcmp(name, "uname") == 0 && !has_only(arguments, "smpiorv")) note_fact("mhost");
  if (strcmp(name, "uname") == 0 && !has_only(arguments, "smpion")) note_fact("mkernel");
  for (size_t i = 0; i < sizeof PROGRAMS / sizeof *PROGRAMS; i++) {
    if (strcmp(name, PROGRAMS[i].name) != 0) continue;
    if (PROGRAMS[i].input == NULL) give_up("outside-input", text("the answer of %s", name));
    note_fact(PROGRAMS[i].input);
  }
}

/* `rm` and `mv` need the answer only for a prompt, which POSIX rules out after `-f`. A later `-i` or `-I` would bring it back. */
static bool is_forced(struct fields arguments) {
  take_text(&arguments);
  const char *first = take_text(&arguments);
  if (*first != '-' || strchr(first, 'f') == NULL || first[1 + strspn(first + 1, "frRv")] != '\0') return false;
  while (arguments.at < arguments.end && !arguments.bad) {
    const char *argument = take_text(&arguments);
    if (*argument == '-' && strpbrk(argument, "iI") != NULL) return false;
  }
  return !arguments.bad;
}

/* Perl's default I/O layer asks at the start, to choose its buffering. `-t STDIN` is a further query. */
static bool has_default_layer(struct fields variables) {
  while (variables.at < variables.end && !variables.bad)
    if (strncmp(take_text(&variables), "PERLIO=", strlen("PERLIO=")) == 0) return false;
  return !variables.bad;
}

bool ignores_stdin_query(const struct thread *thread, const char *program) {
  static const char *const PROMPTING[] = {"/usr/bin/rm", "/usr/bin/mv", "/bin/rm", "/bin/mv", NULL};
  if (strcmp(program, "/usr/bin/perl") == 0) return has_default_layer(strings_of(thread->id, "environ"));
  return matches_any(program, PROMPTING) && is_forced(strings_of(thread->id, "cmdline"));
}
