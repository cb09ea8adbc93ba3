/*
 * The Windows counterpart of ../launcher.c, using a named pipe. A Windows program cannot become another, so the launcher
 * starts the compiler in a job object that ends with it, passes on its command line verbatim, and exits with its code. A
 * call that programs could parse differently (`*.c`, doubled quotes) stays local. Wrappers and neighbouring tools are
 * copies of the launcher that record their program, and the directories above them are junctions.
 */
#include "../platform.h"

#include <string.h>
#include <windows.h>

#include "../agent-socket.h"
#include "../compiler-name.h"
#include "../constants.h"
#include "../ending.h"
#include "../find-compiler.h"
#include "../session.h"
#include "../user-path.h"
#include "agent-pipe.h"
#include "call.h"
#include "interrupts.h"
#include "wide.h"

int main(int count, char **args) {
  if (count == 2 && strcmp(args[1], CHECK_PIPE_OPTION) == 0) return !is_own_pipe(GetStdHandle(STD_INPUT_HANDLE));
  install_interrupt_handler();
  struct call call = read_windows_call();
  prepare_ending(&call);
  char *path = without_wrappers(variable("PATH"));
  if (path != NULL) set_variable("PATH", path);
  /* Without symlinks, the tools next to a compiler need wrappers too. */
  bool is_compiler = looks_like_compiler(call.compiler) || looks_like_compiler(call.tool);
  if (variable(GUARD_VARIABLE) != NULL || !is_compiler || !is_unambiguous_call()) exec_compiler();
  bool connected = connect_to_agent();
  /* hgbuild.js starts a node and runs us again. */
  if (!connected && call.by_hgbuild && variable("HG_NODE_STARTED") == NULL) exec_script("hgbuild.js", raw_args());
  if (!connected) compile_locally(NO_NODE);
  serve_agent(&call);
}
