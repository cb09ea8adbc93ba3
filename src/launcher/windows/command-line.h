/* Splits and builds Windows command lines by the rules of the C runtimes that compilers use. */
#pragma once

#include "../platform.h"

#include <wchar.h>

struct command_line {
  /* NULL-terminated. */
  char **args;
  /* Where each argument starts in the command line, followed by the end of the line. */
  const wchar_t **starts;
  /* False if C runtimes could split the line differently or expand wildcards in it. */
  bool is_unambiguous;
};

struct command_line read_command_line(const wchar_t *text);

/* Builds a command line that splits into exactly these arguments. */
wchar_t *build_command_line(char *const *args);

/* Builds a command line from a program and the verbatim rest of another line. */
wchar_t *continued_command_line(const char *program, const wchar_t *rest);

/* Has later command lines for this program begin with another name of it. */
void spell_program_as(const char *program, const char *spelling);
