#include "sandbox.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../observer/system-calls.h"
#include "confine.h"
#include "expose.h"
#include "landlock.h"
#include "place.h"

#ifndef SYS_close_range
#define SYS_close_range 436 /* The same on every architecture. */
#endif

/*
 * Multiplies the process limit when there is no user namespace, because all of the user's processes then count towards
 * it.
 */
#define SHARED_COUNT 64

static struct shared *shared_with_supervisor;

size_t frame_max;

static void give_up(uint32_t step) {
  shared_with_supervisor->failure = fail(step);
  _exit(127);
}

#define TRY(step, call)             \
  do {                              \
    if ((call) != 0) give_up(step); \
  } while (0)

static int keep_own_files(const struct sandbox_init *init) {
  for (int index = 0; index < 3; index += 1)
    if (dup2(init->standard[index], index) < 0) return -1;
  if (dup2(init->commands, FILE_COMMANDS) < 0 || dup2(init->ready, FILE_READY) < 0) return -1;
  const int optional[][2] = {{init->predecessor, FILE_PREDECESSOR}, {init->store, FILE_STORE}};
  for (int index = 0; index < 2; index += 1)
    if (optional[index][0] < 0) close(optional[index][1]);
    else if (dup2(optional[index][0], optional[index][1]) < 0) return -1;
  if (syscall(SYS_close_range, FILE_FIRST_FOREIGN, ~0u, 0) != 0)
    for (int file = FILE_FIRST_FOREIGN; file < 8 * SANDBOXES; file += 1) close(file);
  for (int file = FILE_COMMANDS; file < FILE_FIRST_FOREIGN; file += 1) fcntl(file, F_SETFD, FD_CLOEXEC);
  return 0;
}

/*
 * Makes an empty, size-limited tmpfs the root and detaches everything else. It is world-writable because a client's
 * files may go anywhere except in the exposed directories, which are read-only.
 */
static int enter_sandbox_root(const struct sandbox_init *init) {
  if (mount("hybridgrid", "/cell", "tmpfs", MS_NOSUID | MS_NODEV | MS_NOEXEC, init->disk_options) != 0) return -1;
  umask(0);
  if (mkdir("/cell/tmp", 01777) != 0 || expose_all("/cell") != 0) return -1;
  if (mount_masked("/cell", init->disk_options) != 0) return -1;
  TRY(STEP_POOL, init->pool != 0 && mount_view(init->pool, FILE_STORE, init->view, init->view_end, "/cell"));
  umask(022);
  if (chdir("/cell") != 0 || syscall(SYS_pivot_root, ".", ".") != 0 || umount2(".", MNT_DETACH) != 0) return -1;
  return chdir("/");
}

static int drop_capabilities(void) {
  struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
  struct __user_cap_data_struct none[2] = {{0}};
  return (int)syscall(SYS_capset, &header, none);
}

static int set_limits(const struct run_header *limits, uint64_t processes) {
  const struct {
    int resource;
    uint64_t soft, hard;
  } table[] = {
      {RLIMIT_CPU, limits->cpu_seconds, limits->cpu_seconds + 1}, /* A recognizable SIGXCPU first, then SIGKILL. */
      {RLIMIT_AS, limits->memory_bytes, limits->memory_bytes},
      {RLIMIT_FSIZE, limits->file_bytes, limits->file_bytes},
      {RLIMIT_NPROC, processes, processes},
      {RLIMIT_NOFILE, limits->open_files, limits->open_files},
      {RLIMIT_CORE, 0, 0},
      {RLIMIT_MSGQUEUE, 0, 0},
  };
  for (size_t index = 0; index < sizeof table / sizeof table[0]; index += 1) {
    struct rlimit limit = {(rlim_t)table[index].soft, (rlim_t)table[index].hard}, present;
    /* Inherited limits can only be lowered, and a limit may overflow a 32-bit rlim_t. */
    if (getrlimit(table[index].resource, &present) != 0) return -1;
    if (limit.rlim_max > present.rlim_max || limit.rlim_max != table[index].hard) limit.rlim_max = present.rlim_max;
    if (limit.rlim_cur > limit.rlim_max || limit.rlim_cur != table[index].soft) limit.rlim_cur = limit.rlim_max;
    if (setrlimit(table[index].resource, &limit) != 0) return -1;
  }
  return 0;
}

/* Reads exactly `bytes` from the supervisor, and exits if the supervisor has closed the pipe. */
static int read_all(void *target, size_t bytes) {
  for (size_t got = 0; got < bytes;) {
    ssize_t count = read(FILE_COMMANDS, (char *)target + got, bytes - got);
    if (count == 0) _exit(0);
    if (count < 0 && errno != EINTR) return -1;
    if (count > 0) got += (size_t)count;
  }
  return 0;
}

/* Splits `count` strings off `*text`. Returns NULL if there are fewer. */
static char **strings(char **text, const char *end, size_t count) {
  char **list = calloc(count + 1, sizeof *list);
  for (size_t index = 0; list != NULL && index < count; index += 1) {
    list[index] = next_string(text, end);
    if (list[index] == NULL) return free(list), errno = EBADMSG, NULL;
  }
  return list;
}

/*
 * Forks, and returns in the child, which is then traced. The parent writes OBSERVER_LOG and exits as the child did. If
 * tracing is forbidden, it exits at once and leaves the log empty.
 */
static int continue_observed(void) {
  int attached[2];
  char byte;
  /* A process that has changed its user cannot be traced otherwise. */
  if (prctl(PR_SET_DUMPABLE, 1, 0, 0, 0) != 0 || pipe2(attached, O_CLOEXEC) != 0) return -1;
  pid_t compiler = fork();
  if (compiler < 0) return -1;
  if (compiler == 0) return read(attached[0], &byte, 1) == 1 && filter_calls() ? 0 : -1;

  /* This is the first process of the PID namespace, so its exit ends the others. */
  FILE *log = fopen(OBSERVER_LOG, "wx");
  if (!CAN_OBSERVE || log == NULL || !attach_to(compiler) || write(attached[1], "", 1) != 1) _exit(1);
  omit_repeated_records();
  int status = follow(compiler, log, true);
  _exit(WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
}

static void exec_compiler(const struct sandbox_init *init, uint64_t shared_count) {
  struct command_header header;
  struct run_header run;
  TRY(STEP_REQUEST, read_all(&header, sizeof header));
  TRY(STEP_REQUEST, header.bytes < sizeof run || header.bytes > frame_max);
  TRY(STEP_REQUEST, read_all(&run, sizeof run));
  size_t bytes = header.bytes - sizeof run;
  char *text = malloc(bytes + 1), *end = text + bytes;
  TRY(STEP_REQUEST, text == NULL || read_all(text, bytes) != 0 || run.argc == 0 || run.argc > bytes || run.envc > bytes);
  char **cwd = strings(&text, end, 1), **argv = cwd == NULL ? NULL : strings(&text, end, run.argc);
  char **env = argv == NULL ? NULL : strings(&text, end, run.envc);
  TRY(STEP_REQUEST, env == NULL || cwd[0][0] != '/');

  getrusage(RUSAGE_SELF, &shared_with_supervisor->spent);
  uint32_t step;
  if (run.placing && place_tree(FILE_STORE, &step) != 0) give_up(step);
  /* Rules are tied to inodes, so they are made now: a package may have been upgraded while this process waited. */
  TRY(STEP_RESTRICT_FILES, !init->confined && restrict_files() != 0);
  const char *below = cwd[0] + 1;
  TRY(STEP_ENTER_FOLDER, chdir(init->confined ? cwd[0] : *below != '\0' ? below : "."));
  TRY(STEP_LIMIT, set_limits(&run, run.processes * shared_count));
  /* The tracer does not exec, so it would keep these open. */
  for (int file = FILE_COMMANDS; run.observed && file < FILE_FIRST_FOREIGN; file += 1) close(file);
  TRY(STEP_FORK, run.observed && (!init->confined || continue_observed() != 0));
  TRY(STEP_FILTER, forbid_tracing());
  execve(argv[0], argv, env);
  give_up(STEP_EXEC);
}

void sandbox_main(const struct sandbox_init *init) {
  shared_with_supervisor = init->shared;
  umask(022);
  setpgid(0, 0); /* A new session would be a new autogroup, with normal priority. The supervisor's has no terminal. */
  TRY(STEP_MAKE_SANDBOX, keep_own_files(init));
  TRY(STEP_MAKE_SANDBOX, init->confined ? enter_sandbox_root(init) : chdir(init->folder));
  TRY(STEP_DROP_PRIVILEGES, runs_as_nobody && become_nobody());
  /*
   * If allowed, enter a user namespace with no mapped user. Processes are then counted per run, and no nested namespace
   * can be created.
   */
  uint64_t shared_count = init->confined && unshare(CLONE_NEWUSER) == 0 ? 1 : SHARED_COUNT;
  TRY(STEP_DROP_PRIVILEGES, drop_capabilities());
  signal(SIGPIPE, SIG_DFL);
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, NULL);
  /*
   * Must follow all credential changes, which reset it. If the supervisor is already dead, the next read sees end of
   * file.
   */
  prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0);
  /*
   * Dropping the last reference to a mount namespace waits for other CPUs, so do it here instead of in the supervisor.
   */
  while (!init->shared->predecessor_left) sched_yield();
  close(FILE_PREDECESSOR);
  TRY(STEP_MAKE_SANDBOX, write(FILE_READY, &init->number, sizeof init->number) != sizeof init->number);
  exec_compiler(init, shared_count);
}
