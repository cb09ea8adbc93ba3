#include "call.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "compiler-name.h"
#include "fatal.h"
#include "find-compiler.h"
#include "follow/follow.h"
#include "hgbuild-args.h"
#include "process-state.h"
#include "restore-preload.h"
#include "switches.h"
#include "text.h"
#include "user-path.h"
#include "wrapper-record.h"

extern char **environ;

/* bin/hgbuild runs us as dist/launcher, because a POSIX shell cannot set argv[0]. */
static bool is_hgbuild(const char *called_as) {
  const char *name = base_name(called_as);
  return strcmp(name, "hgbuild") == 0 || strcmp(name, "launcher") == 0;
}

/*
 * Whether the compiler must be run under the wrapper's name. clang derives its language and target from its name, which
 * matters if a user links a wrapper to another name; gcc behaves the same under any name.
 */
static bool depends_on_name(const char *compiler, const char *name) {
  static const char *const PLAIN[] = {"cc", "gcc", "c++", "g++", NULL};
  const char *own = base_name(compiler);
  if (strcmp(own, name) == 0) return false;
  bool is_plain = is_listed_word(PLAIN, name, strlen(name));
  return !is_plain || strstr(own, "clang") != NULL || (strstr(own, "++") == NULL) != (strstr(name, "++") == NULL);
}

static char *in_folder_of(const char *path, const char *name) {
  return text("%.*s%s", (int)(base_name(path) - path), path, name);
}

static struct call compile_with(char **args, bool by_hgbuild) {
  bool is_path = strchr(args[0], '/') != NULL;
  /* Fail as a shell would, instead of using another compiler of that name from PATH. */
  bool missing = by_hgbuild && is_path && access(args[0], F_OK) < 0;
  char *compiler = missing ? NULL : find_compiler(args[0]);
  if (compiler == NULL && !by_hgbuild) compiler = find_fallback_compiler(args[0]);
  if (compiler == NULL) fatal(EXIT_NOT_FOUND, NULL, is_path ? "no compiler %s" : "no compiler %s in PATH", args[0]);
  const char *name = base_name(args[0]);
  char *called_path = depends_on_name(compiler, name) ? in_folder_of(compiler, name) : NULL;
  /* nvcc names its headers by the path that it was called by. */
  bool shows_path = may_stay_relative(args) || is_other_compiler(name);
  char *typed = is_path && args[0][0] != '/' && shows_path ? absolute(args[0]) : NULL;
  if (typed != NULL && strcmp(typed, compiler) == 0) called_path = args[0];
  bool is_relative = called_path == args[0] && looks_like_compiler(name) && !is_other_compiler(name);
  bool announces = by_hgbuild && announces_place(args[0]);
  return (struct call){args[0], compiler, called_path, args + 1, by_hgbuild, announces, false, is_relative};
}

/*
 * CMake trees configured under hgbuild prefix their compilers with `nice -n 0` (src/cli/wrappers/cmake-launcher.ts).
 * That is a no-op in other builds; under hgbuild it runs our wrapper for `nice`.
 */
static struct call read_nice(char **argv) {
  bool is_ours = argv[1] != NULL && strcmp(argv[1], "-n") == 0 && argv[2] != NULL && strcmp(argv[2], "0") == 0;
  if (is_ours && argv[3] != NULL && looks_like_compiler(argv[3])) return compile_with(argv + 3, false);
  char *nice = find_compiler(argv[0]);
  if (nice == NULL) nice = find_fallback_compiler(argv[0]);
  if (nice != NULL) execv(nice, argv);
  fatal(nice == NULL ? EXIT_NOT_FOUND : EXIT_NOT_RUNNABLE, NULL, "cannot run nice");
}

static bool is_followed(char **argv) { return argv[1] != NULL && strcmp(argv[1], FOLLOWED_OPTION) == 0 && argv[2] != NULL; }

/* The compiler that we act as within a link (src/tools/cc/lto/lto-tool.ts), or NULL. */
static char *link_compiler(void) { return getenv(COMPILER_VARIABLE); }

/* `argv` begins with the compiler. */
static struct call read_followed(char **argv) {
  struct call call = compile_with(argv, false);
  call.is_followed = true;
  return call;
}

char **build_arguments(char **argv) {
  if (argv[0] == NULL || argv[1] == NULL || !is_hgbuild(argv[0]) || is_followed(argv) || link_compiler() != NULL) return NULL;
  char **args = argv + 1 + count_options(argv + 1);
  return *args == NULL || looks_like_compiler(*args) || is_workspace_wrapper(args) ? NULL : argv + 1;
}

static void restore_path(void) {
  char *path = without_wrappers(getenv("PATH"));
  if (path != NULL) setenv("PATH", path, 1);
}

static _Noreturn void exec_or_fail(const char *program, char **argv) {
  execvp(program, argv);
  fatal(errno == ENOENT ? EXIT_NOT_FOUND : EXIT_NOT_RUNNABLE, NULL, "cannot run %s: %s", program, strerror(errno));
}

/* Whether argv[0] is the started path, its last component, or the real path that it mirrors. */
static bool is_usual_name(const char *called_as, const char *started) {
  size_t length = strlen(called_as), whole = strlen(started);
  if (strcmp(called_as, started) == 0 || strcmp(called_as, base_name(started)) == 0) return true;
  return called_as[0] == '/' && length < whole && strcmp(started + whole - length, called_as) == 0;
}

/* The program that this process stands for, going by the file that was started. NULL if that is no wrapper. */
static char *started_program(void) {
  const char *started = started_path(), *name = base_name(started);
  char *wrapped = wrapped_compiler(started, name);
  return wrapped == NULL && looks_like_compiler(name) ? find_compiler(started) : wrapped;
}

void exec_if_renamed(char **argv) {
  if (argv[0] == NULL || is_hgbuild(started_path()) || is_usual_name(argv[0], started_path())) return;
  char *program = started_program();
  if (program == NULL) return;
  bool is_path = strchr(argv[0], '/') != NULL;
  if (is_path ? is_same_program(argv[0], program) : looks_like_compiler(program) && !depends_on_name(program, argv[0])) return;
  if (!is_wrapped_build_tool(program) || restore_preload(program)) restore_path();
  exec_or_fail(program, argv);
}

/*
 * Only compiles go to the node. Build tools record what they find in PATH, so their wrappers hide the other wrappers, and
 * preload the library instead. Any other wrapper stands for a program that may search PATH for its own name.
 */
static struct call read_wrapped(char **argv) {
  struct call call = compile_with(argv, false);
  bool is_cmake = strcmp(base_name(call.compiler), "cmake") == 0;
  bool is_build_tool = is_cmake || is_wrapped_build_tool(call.compiler);
  bool is_compile = is_served(call.compiler) || is_served(call.tool);
  if (!is_build_tool && (is_compile || wrapped_compiler(started_path(), base_name(call.tool)) == NULL)) return call;
  if (!is_build_tool) restore_preload_for_script(call.compiler);
  bool hides_wrappers = !is_build_tool || restore_preload(call.compiler) || is_cmake;
  if (hides_wrappers) restore_path();
  /* make prints a bare name as it is, in `$(MAKE)`. */
  if (is_cmake || !hides_wrappers || strchr(argv[0], '/') != NULL) argv[0] = call.compiler;
  exec_or_fail(call.compiler, argv);
}

static _Noreturn void run_without_mesh(char **args, const char *why) {
  if (option_setting("HG_QUIET", args) == NULL) dprintf(STDERR_FILENO, "hybridgrid: compiling locally only, %s\n", why);
  const char *remote = option_setting("HG_REMOTE", args); /* The build may run `hgbuild` itself. */
  if (remote != NULL) setenv("HG_REMOTE", remote, 1);
  exec_restored(after_options(args));
}

/* Leaves the call to hgbuild.js. Node.js cannot pass on what is not UTF-8, and the agent would take none of its compiles. */
static _Noreturn void run_through_node(char **args) {
  char **command = after_options(args);
  bool may_run = *command != NULL && **command != '-' && !(looks_like_compiler(*command) && names_target(command));
  if (may_run && !(all_utf8(args) && all_utf8(environ))) run_without_mesh(args, "the command or its environment is not UTF-8");
  if (!all_utf8(args)) fatal(EXIT_FAILURE, NULL, "an argument is not UTF-8");
  exec_node(args);
  if (may_run && !is_off(option_setting("HG_FALLBACK", args))) run_without_mesh(args, "Node.js cannot be started");
  fatal(EXIT_NOT_FOUND, "put `node` in PATH, and build the package with `npm run build`",
        "needs Node 26 or newer and its own dist/hgbuild.js");
}

static struct call read_arguments(char **argv) {
  static char *no_args[] = {"hgbuild", NULL};
  if (argv[0] == NULL) argv = no_args;
  if (strcmp(base_name(argv[0]), "nice") == 0) return read_nice(argv);
  if (!is_hgbuild(argv[0])) return read_wrapped(argv);
  if (is_followed(argv)) return read_followed(argv + 2);
  if (link_compiler() != NULL) {
    argv[0] = link_compiler();
    return read_followed(argv);
  }
  char **args = argv + 1 + count_options(argv + 1);
  if (is_workspace_wrapper(args)) exec_restored(args);
  if (*args == NULL || !looks_like_compiler(*args)) run_through_node(argv + 1);
  if (names_target(args) && all_utf8(argv)) exec_node(argv + 1);
  for (char **arg = argv + 1; arg < args; arg++) setenv(option_variable(*arg), option_value(*arg), 1);
  if (getenv(TARGET_VARIABLE) == NULL) return compile_with(args, true);
  return (struct call){args[0], NO_COMPILER, NULL, args + 1, true, announces_place(args[0]), false, false};
}

struct call read_call(char **argv) {
  struct call call = read_arguments(argv);
  restore_path();
  return call;
}

char **compiler_argv(const struct call *call) {
  return joined_lists((char *[]){call->called_path == NULL ? call->compiler : call->called_path, NULL}, call->args);
}

char **node_arguments(const struct call *call, char **argv) {
  if (getenv("HG_NODE_STARTED") != NULL || !all_utf8(argv) || !all_utf8(environ)) return NULL;
  if (call->by_hgbuild) return argv + 1;
  /* A user's own link starts one too, unless hgbuild.js would read the compiler's `--target` as its own. */
  const char *name = base_name(started_path());
  if (!looks_like_compiler(name) || wrapped_compiler(started_path(), name) != NULL || names_target(argv)) return NULL;
  return joined_lists((char *[]){"--quiet", call->compiler, NULL}, call->args);
}

void exec_node(char **args) {
  char *package = args == NULL ? NULL : package_folder();
  if (package == NULL) return;
  char *script = text("%s/dist/hgbuild.js", package);
  if (access(script, R_OK) < 0) return;
  char *nodes[] = {text("%s/node_modules/node/bin/node", package), find_in_path("node")};
#ifdef __linux__
  /* The bundled Node needs glibc. NixOS and Alpine may have a stub for its loader, so exec succeeds and the program fails. */
  if (nodes[1] != NULL && access("/etc/ld.so.cache", F_OK) < 0) nodes[0] = NULL;
#endif
  char **argv = joined_lists((char *[]){"node", script, NULL}, args);
  record_process_state();
  if (getenv(ENCODING_VARIABLE) == NULL) setenv(NO_ENCODING_VARIABLE, "1", 1);
  for (size_t at = 0; at < sizeof nodes / sizeof *nodes; at++) {
    argv[0] = nodes[at];
    if (argv[0] != NULL) execv(argv[0], argv);
  }
  unsetenv(NO_ENCODING_VARIABLE);
}
