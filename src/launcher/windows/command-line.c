#include "command-line.h"

#include <stdlib.h>
#include <string.h>

#include "../text.h"
#include "wide.h"

static bool is_blank(wchar_t character) { return character == L' ' || character == L'\t'; }

/* In the program name, quotes group and backslashes are literal. */
static const wchar_t *read_program(const wchar_t *at, wchar_t *arg) {
  bool quoted = false;
  for (; *at != L'\0' && (quoted || !is_blank(*at)); at++) {
    if (*at == L'"') quoted = !quoted;
    else *arg++ = *at;
  }
  *arg = L'\0';
  return at;
}

/* Before a quote, each pair of backslashes becomes one, and an odd backslash escapes the quote. */
static const wchar_t *read_argument(const wchar_t *at, wchar_t *arg, bool *is_unambiguous) {
  bool quoted = false;
  while (*at != L'\0' && (quoted || !is_blank(*at))) {
    size_t slashes = wcsspn(at, L"\\");
    at += slashes;
    size_t kept = *at == L'"' ? slashes / 2 : slashes;
    while (kept-- > 0) *arg++ = L'\\';
    if (*at == L'"' && slashes % 2 == 0) {
      if (quoted && at[1] == L'"') *is_unambiguous = false; /* C runtimes disagree on whether `""` ends the quoting. */
      quoted = !quoted;
      at++;
    } else if (*at != L'\0' && (quoted || !is_blank(*at))) {
      if (*at == L'*' || *at == L'?') *is_unambiguous = false;
      *arg++ = *at++;
    }
  }
  *arg = L'\0';
  return at;
}

struct command_line read_command_line(const wchar_t *text) {
  size_t length = wcslen(text);
  /* At most every second character starts an argument. */
  struct command_line line = {reallocate(NULL, (length / 2 + 3) * sizeof *line.args),
                              reallocate(NULL, (length / 2 + 3) * sizeof *line.starts), true};
  wchar_t *arg = reallocate(NULL, (length + 1) * sizeof *arg);
  size_t count = 0;
  const wchar_t *at = text;
  do {
    line.starts[count] = at;
    at = count == 0 ? read_program(at, arg) : read_argument(at, arg, &line.is_unambiguous);
    line.args[count++] = narrow(arg, &line.is_unambiguous);
    while (is_blank(*at)) at++;
  } while (*at != L'\0');
  line.starts[count] = at;
  line.args[count] = NULL;
  free(arg);
  return line;
}

/* A growable wide string. */
struct wide_buffer {
  wchar_t *at;
  size_t length, capacity;
};

static void add(struct wide_buffer *wide_buffer, wchar_t character, size_t times) {
  if (wide_buffer->length + times + 1 > wide_buffer->capacity) {
    wide_buffer->capacity = 2 * (wide_buffer->length + times + 1);
    wide_buffer->at = reallocate(wide_buffer->at, wide_buffer->capacity * sizeof *wide_buffer->at);
  }
  while (times-- > 0) wide_buffer->at[wide_buffer->length++] = character;
  wide_buffer->at[wide_buffer->length] = L'\0';
}

static void add_argument(struct wide_buffer *wide_buffer, const char *arg) {
  wchar_t *wide_arg = wide(arg);
  bool quoted = *wide_arg == L'\0' || wcspbrk(wide_arg, L" \t\"") != NULL;
  if (quoted) add(wide_buffer, L'"', 1);
  for (const wchar_t *at = wide_arg; *at != L'\0'; at++) {
    size_t slashes = wcsspn(at, L"\\");
    at += slashes;
    bool before_quote = *at == L'"' || (quoted && *at == L'\0');
    add(wide_buffer, L'\\', before_quote ? 2 * slashes : slashes);
    if (*at == L'\0') break;
    if (*at == L'"') add(wide_buffer, L'\\', 1);
    add(wide_buffer, *at, 1);
  }
  if (quoted) add(wide_buffer, L'"', 1);
  free(wide_arg);
}

static const char *respelled_program, *spelling;

void spell_program_as(const char *program, const char *the_spelling) {
  respelled_program = program;
  spelling = the_spelling;
}

wchar_t *build_command_line(char *const *args) {
  struct wide_buffer wide_buffer = {0};
  add(&wide_buffer, L'"', 1);
  wchar_t *program = wide(spelling != NULL && same_name(args[0], respelled_program) ? spelling : args[0]);
  for (const wchar_t *at = program; *at != L'\0'; at++) add(&wide_buffer, *at, 1);
  free(program);
  add(&wide_buffer, L'"', 1);
  for (char *const *arg = args + 1; *arg != NULL; arg++) {
    add(&wide_buffer, L' ', 1);
    add_argument(&wide_buffer, *arg);
  }
  return wide_buffer.at;
}

wchar_t *continued_command_line(const char *program, const wchar_t *rest) {
  char *program_only[] = {(char *)program, NULL};
  struct wide_buffer wide_buffer = {0};
  wide_buffer.at = build_command_line(program_only);
  wide_buffer.length = wide_buffer.capacity = wcslen(wide_buffer.at);
  add(&wide_buffer, L' ', 1);
  for (; *rest != L'\0'; rest++) add(&wide_buffer, *rest, 1);
  return wide_buffer.at;
}
