/* Parses the launcher's command line, keeping the original text. */
#pragma once

#include "../call.h"

#include <wchar.h>

struct call read_windows_call(void);

/* The compiler's arguments, verbatim. */
const wchar_t *raw_compiler_args(void);

/* All of the launcher's arguments, verbatim. */
const wchar_t *raw_args(void);

/* Whether every C runtime would split the command line the same way. */
bool is_unambiguous_call(void);

/*
 * Runs one of the package's scripts with Node and the arguments in `rest`, then exits. Returns if Node or the script is
 * missing.
 */
void exec_script(const char *script, const wchar_t *rest);
