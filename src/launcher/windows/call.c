#include "call.h"

#include <string.h>
#include <windows.h>

#include "../compiler-name.h"
#include "../fatal.h"
#include "../find-compiler.h"
#include "../hgbuild-args.h"
#include "../text.h"
#include "../wrapper-record.h"
#include "command-line.h"
#include "drives.h"
#include "programs.h"
#include "short-names.h"
#include "wide.h"

static struct command_line line;
/* The index of the compiler's first argument. */
static size_t first;

const wchar_t *raw_compiler_args(void) { return line.starts[first]; }
const wchar_t *raw_args(void) { return line.starts[1]; }
bool is_unambiguous_call(void) { return line.is_unambiguous; }

/* The compiler's name decides how a call is served, so it is expanded. gcc still prints the name that it was called by. */
static char *expanded_compiler(char *compiler) {
  char *expanded = with_long_name(compiler);
  if (expanded != compiler) spell_program_as(expanded, compiler);
  return expanded;
}

static bool is_called(const char *name) {
  const char *own = base_name(own_path());
  size_t length = strlen(name);
  return same_name(own, text("%s.exe", name)) || (strlen(own) == length && same_name(own, name));
}

void exec_script(const char *script, const wchar_t *rest) {
  /* The heap flags are for a long-running node, as in bin/hg. */
  static const char HEAP[] = "--initial-old-space-size=96 --min-semi-space-size=8 --max-semi-space-size=8";
  char *package = package_folder();
  if (package == NULL) return;
  char *file = text("%s\\dist\\%s", package, script);
  char *node = text("%s\\node_modules\\node\\bin\\node.exe", package);
  if (why_not_runnable(file) != 0) return;
  if (why_not_runnable(node) != 0) node = find_in_path("node");
  if (node == NULL) return;
  set_variable("HG_PACKAGE", package);
  record_drives();
  wchar_t *args = wide(text("%s \"%s\" ", HEAP, file));
  wchar_t *whole = reallocate(NULL, (wcslen(args) + wcslen(rest) + 1) * sizeof *whole);
  wcscpy(whole, args);
  wcscat(whole, rest);
  exec_command_line(node, continued_command_line(node, whole));
}

static _Noreturn void exec_hgbuild(void) {
  exec_script("hgbuild.js", line.starts[1]);
  fatal(EXIT_NOT_FOUND, "put `node` in PATH, and build the package with `npm run build`",
           "needs Node 26 or newer and its own dist/hgbuild.js");
}

struct call read_windows_call(void) {
  line = read_command_line(GetCommandLineW());
  if (is_called("hg") || is_called("hybridgrid")) {
    set_variable("HG_CALLED_AS", is_called("hg") ? "hg" : "hybridgrid");
    exec_script("hg.js", line.starts[1]);
    fatal(EXIT_NOT_FOUND, "put `node` in PATH, or copy the whole package directory", "`hg` cannot find Node or dist/hg.js");
  }
  if (!is_called("hgbuild") && !is_called("launcher")) {
    first = 1;
    char *compiler = find_fallback_compiler(base_name(own_path()));
    if (compiler == NULL) fatal(EXIT_NOT_FOUND, NULL, "no compiler %s in PATH", base_name(own_path()));
    return (struct call){.tool = with_long_name(line.args[0]), .compiler = expanded_compiler(compiler), .args = line.args + 1};
  }
  char **args = line.args + 1 + count_options(line.args + 1);
  char *typed = *args;
  *args = with_long_name(typed);
  if (*args == NULL || !looks_like_compiler(*args) || names_target(args)) exec_hgbuild();
  for (char **arg = line.args + 1; arg < args; arg++) set_variable(option_variable(*arg), option_value(*arg));
  char *compiler = variable(TARGET_VARIABLE) == NULL ? expanded_compiler(find_compiler(typed)) : NO_COMPILER;
  if (compiler == NULL) fatal(EXIT_NOT_FOUND, NULL, "no compiler %s", *args);
  first = (size_t)(args + 1 - line.args);
  return (struct call){*args, compiler, NULL, args + 1, true, announces_place(*args), false, false};
}
