/*
 * The sandbox supervisor: a process next to the node that runs peers' compiles, each in its own sandbox. It is long-lived
 * because the setup that it does in advance would cost every compile several milliseconds. Spec: docs/development/sandbox.md
 *
 *   sandbox namespaces FRAME_BYTES PRINTED_BYTES DISK_BYTES FILES [STORE]   confined sandboxes; fails if unsupported
 *   sandbox namespaces FRAME_BYTES PRINTED_BYTES DISK_BYTES FILES STORE ENTRY...   the same for a shipped toolchain
 *   sandbox plain FRAME_BYTES PRINTED_BYTES FOLDER                          child processes in FOLDER/<number>, see landlock.h
 */
#include "../launcher/platform.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "confine.h"
#include "expose.h"
#include "landlock.h"
#include "messages.h"
#include "place.h"
#include "reports.h"
#include "sandbox.h"
#include "template.h"

enum state { EMPTY, PREPARING, WAITING, RUNNING };

struct sandbox {
  enum state state;
  pid_t pid;
  /* The write end of the sandbox's command pipe. */
  int commands;
  /* Output goes to size-limited memory files, so the supervisor need not drain pipes. */
  int printed[2];
  /* Keeps the mount namespace alive so that tearing it down does not delay the compile's exit; -1 if there is none. */
  int mounts;
  uint64_t started_micros;
  uint64_t deadline_micros;
  int timed_out;
  /* The number of the template that the sandbox was built from. */
  uint32_t template;
  /* The pool that `mounts` keeps alive, or 0. */
  uint32_t pool;
};

static struct sandbox sandboxes[SANDBOXES];
static struct shared *shared;
static int confined;
static const char *work_folder;
static char disk_options[128];
static int dev_null;
/* The content-addressed store that input trees are copied from, or NULL. */
static const char *store_folder;
static int ready[2];
/* Unprocessed input from the node, and how many bytes of an oversized frame remain to be skipped. */
static char *input;
static size_t input_bytes, skip_bytes;

static uint64_t now_micros(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return (uint64_t)time.tv_sec * 1000000 + (uint64_t)time.tv_nsec / 1000;
}

static uint64_t micros_since(struct timeval time, struct timeval earlier) {
  int64_t micros = ((int64_t)time.tv_sec - earlier.tv_sec) * 1000000 + time.tv_usec - earlier.tv_usec;
  return micros > 0 ? (uint64_t)micros : 0;
}

static void close_all(struct sandbox *sandbox) {
  if (sandbox->state == EMPTY) return;
  close(sandbox->commands);
  close(sandbox->printed[0]);
  close(sandbox->printed[1]);
  sandbox->state = EMPTY;
}

/*
 * Opens the store if sandboxes can read it, or returns -1. It is reopened each time because it may have been replaced.
 */
static int open_store(void) {
  char path[PATH_MAX];
  struct stat found;
  if (store_folder == NULL || snprintf(path, sizeof path, "/host%s", store_folder) >= (int)sizeof path) return -1;
  int folder = open(path, O_PATH | O_DIRECTORY | O_CLOEXEC);
  if (folder < 0) return -1;
  int open_to_all = fstat(folder, &found) == 0 && (found.st_mode & 05) == 05;
  return !runs_as_nobody || open_to_all ? folder : (close(folder), -1);
}

static struct failure prepare(const struct command_header *header, char *text) {
  uint32_t number = header->sandbox, pool = header->pool;
  struct sandbox *sandbox = &sandboxes[number];
  if (confined && !is_template_current() && make_template() != 0) return fail(STEP_EXPOSE);
  if (pool != 0 && (!confined || header->bytes == 0 || open_pool(pool, text) != 0)) return fail(STEP_POOL);
  int commands[2], predecessor = sandbox->mounts;
  close_all(sandbox); /* A waiting sandbox sees end of file and exits. */
  sandbox->mounts = -1;
  if (pipe2(commands, O_CLOEXEC) != 0) return fail(STEP_MAKE_SANDBOX);
  *sandbox = (struct sandbox){.state = PREPARING, .commands = commands[1], .mounts = -1, .template = template_number, .pool = pool};
  for (int stream = 0; stream < 2; stream += 1) sandbox->printed[stream] = bounded_file();
  char folder[PATH_MAX];
  snprintf(folder, sizeof folder, "%s/%u", work_folder == NULL ? "" : work_folder, number);
  int store = open_store();
  struct sandbox_init init = {
      .confined = confined,
      .folder = folder,
      .disk_options = disk_options,
      .standard = {dev_null, sandbox->printed[0], sandbox->printed[1]},
      .commands = commands[0],
      .ready = ready[1],
      .predecessor = predecessor,
      .store = store,
      .pool = pool,
      .view = text,
      .view_end = text + header->bytes,
      .number = number,
      .shared = &shared[number],
  };
  shared[number] = (struct shared){.failure = {.step = STEP_NONE}};
  /*
   * A PID namespace ensures that all of a compile's descendants die with it. The mounts are copied here and not in the
   * child, which could otherwise copy a template that is being rebuilt.
   */
  long pid = syscall(SYS_clone, (confined ? CLONE_NEWPID | CLONE_NEWNS : 0) | SIGCHLD, 0, 0, 0, 0);
  if (pid == 0) sandbox_main(&init);
  struct failure failure = fail(STEP_FORK);
  close(commands[0]);
  if (store >= 0) close(store);
  if (predecessor >= 0) close(predecessor);
  shared[number].predecessor_left = 1;
  if (pid < 0) return close_all(sandbox), failure;
  sandbox->pid = (pid_t)pid;
  return (struct failure){.step = STEP_NONE};
}

static void end(const struct sandbox *sandbox) {
  if (sandbox->state == EMPTY) return;
  kill(sandbox->pid, SIGKILL);
  if (!confined) kill(-sandbox->pid, SIGKILL);
}

/* Also ends the namespaces that earlier sandboxes left, or the pool's memory would stay in use. */
static void free_pool(uint32_t pool) {
  for (struct sandbox *sandbox = sandboxes; sandbox < sandboxes + SANDBOXES; sandbox += 1) {
    if (sandbox->pool != pool) continue;
    close_all(sandbox);
    if (sandbox->mounts >= 0) close(sandbox->mounts);
    sandbox->mounts = -1;
  }
  close_pool(pool);
}

/* Rejects an invalid command, failing only the sandbox that it refers to. */
static void reject_command(const struct command_header *header, int error) {
  struct failure failure = {.step = STEP_REQUEST, .error = error};
  if (header->sandbox >= SANDBOXES) return;
  if (header->command == COMMAND_PREPARE || header->command == COMMAND_RUN)
    report_failure(header->command == COMMAND_RUN ? REPORT_ENDED : REPORT_PREPARED, header->sandbox, failure);
}

static void start(const struct command_header *header, const char *text) {
  struct sandbox *sandbox = &sandboxes[header->sandbox];
  struct run_header run;
  if (sandbox->state == EMPTY) return; /* Its loss has already been reported. */
  if (sandbox->state != WAITING || header->bytes < sizeof run) return reject_command(header, EBADMSG);
  sandbox->state = RUNNING;
  memcpy(&run, text, sizeof run);
  if (confined && run.spare && (!is_template_current() || sandbox->template != template_number)) {
    shared[header->sandbox].failure = (struct failure){.step = STEP_OUTDATED, .error = ESTALE};
    return end(sandbox);
  }
  sandbox->started_micros = now_micros();
  sandbox->deadline_micros = sandbox->started_micros + (uint64_t)run.wall_ms * 1000;
  /* If the write fails, the sandbox was killed, and reaping it informs the node. */
  if (write_all(sandbox->commands, header, sizeof *header) == 0) (void)!write_all(sandbox->commands, text, header->bytes);
}

/*
 * Runs at exit. If we are killed instead, PR_SET_PDEATHSIG applies, but reaches only an unconfined sandbox's first
 * process.
 */
static void end_all(void) {
  for (uint32_t number = 0; number < SANDBOXES; number += 1) end(&sandboxes[number]);
  /* An orphan stays a zombie in a container whose first process never waits. */
  for (uint32_t number = 0; number < SANDBOXES; number += 1) {
    if (sandboxes[number].state == EMPTY) continue;
    waitpid(sandboxes[number].pid, NULL, 0);
    while (!confined && waitpid(-sandboxes[number].pid, NULL, 0) > 0) continue;
  }
}

static void report_exit(uint32_t number, int status, const struct rusage *usage) {
  const struct sandbox *sandbox = &sandboxes[number];
  const struct rusage *spent = &shared[number].spent;
  int exited = WIFEXITED(status);
  struct report_frame report = {
      .report = REPORT_ENDED,
      .sandbox = number,
      .outcome = sandbox->timed_out ? OUTCOME_WALL_LIMIT
                 : exited        ? OUTCOME_EXITED
                                 : OUTCOME_SIGNALLED,
      .value = (uint32_t)(exited ? WEXITSTATUS(status) : WTERMSIG(status)),
      .stdout_bytes = printed_bytes(sandbox->printed[0]),
      .stderr_bytes = printed_bytes(sandbox->printed[1]),
      .wall_micros = now_micros() - sandbox->started_micros,
      .user_micros = micros_since(usage->ru_utime, spent->ru_utime),
      .system_micros = micros_since(usage->ru_stime, spent->ru_stime),
      .max_rss_bytes = (uint64_t)usage->ru_maxrss * 1024,
  };
  send_report(report);
  send_output(sandbox->printed[0], report.stdout_bytes);
  send_output(sandbox->printed[1], report.stderr_bytes);
}

static void handle_exit(uint32_t number, int status, const struct rusage *usage) {
  struct sandbox *sandbox = &sandboxes[number];
  if (!confined) kill(-sandbox->pid, SIGKILL); /* Kills leftover descendants. */
  struct failure failure = shared[number].failure;
  int ran = sandbox->state == RUNNING;
  /* The host changed while the sandbox was being prepared. */
  if (confined && !ran && failure.step != STEP_NONE && (!is_template_current() || sandbox->template != template_number))
    failure = (struct failure){.step = STEP_OUTDATED, .error = ESTALE};
  if (ran && failure.step == STEP_NONE) report_exit(number, status, usage);
  else if (failure.step != STEP_NONE) report_failure(ran ? REPORT_ENDED : REPORT_PREPARED, number, failure);
  else report_failure(REPORT_ENDED, number, (struct failure){.step = STEP_LOST, .error = ECHILD});
  close_all(sandbox);
}

static void reap(void) {
  int status;
  struct rusage usage;
  for (pid_t pid; (pid = wait4(-1, &status, WNOHANG, &usage)) > 0;)
    for (uint32_t number = 0; number < SANDBOXES; number += 1)
      if (sandboxes[number].state != EMPTY && sandboxes[number].pid == pid) handle_exit(number, status, &usage);
}

static void report_ready_sandboxes(void) {
  uint32_t numbers[SANDBOXES];
  ssize_t bytes = read(ready[0], numbers, sizeof numbers);
  for (ssize_t index = 0; index < bytes / (ssize_t)sizeof numbers[0]; index += 1) {
    struct sandbox *sandbox = &sandboxes[numbers[index]];
    if (sandbox->state != PREPARING) continue;
    sandbox->state = WAITING;
    if (confined) {
      char path[64];
      snprintf(path, sizeof path, "/host/proc/%d/ns/mnt", (int)sandbox->pid);
      sandbox->mounts = open(path, O_RDONLY | O_CLOEXEC);
    }
    send_report((struct report_frame){.report = REPORT_PREPARED, .sandbox = numbers[index], .value = (uint32_t)sandbox->pid});
  }
}

static void handle_command(const struct command_header *header, char *text) {
  if (header->sandbox >= SANDBOXES || (header->bytes > 0 && text[header->bytes - 1] != '\0'))
    return reject_command(header, EBADMSG);
  if (header->command == COMMAND_RUN) return start(header, text);
  if (header->command == COMMAND_KILL) return end(&sandboxes[header->sandbox]);
  /* Failures are not reported: a run that needs the directory will fail to find its compiler or to place its files. */
  if (header->command == COMMAND_EXPOSE) return (void)(header->bytes > 0 && request_exposure(text));
  if (header->command == COMMAND_MASK) return (void)(confined && header->bytes > 0 && mask_folder(text));
  if (header->command == COMMAND_CLOSE_POOL && confined && header->pool != 0) return free_pool(header->pool);
  if (header->command != COMMAND_PREPARE) return;
  struct failure failure = prepare(header, text);
  if (failure.step != STEP_NONE) report_failure(REPORT_PREPARED, header->sandbox, failure);
}

static void read_commands(void) {
  ssize_t got = read(STDIN_FILENO, input + input_bytes, sizeof(struct command_header) + frame_max - input_bytes);
  if (got < 0 && errno == EINTR) return;
  if (got <= 0) exit(0); /* The node is gone. */
  input_bytes += (size_t)got;
  size_t used = 0;
  for (;;) {
    size_t passed = skip_bytes < input_bytes - used ? skip_bytes : input_bytes - used;
    used += passed;
    skip_bytes -= passed;
    struct command_header header;
    if (input_bytes - used < sizeof header) break;
    memcpy(&header, input + used, sizeof header);
    if (header.bytes > frame_max) {
      reject_command(&header, E2BIG);
      skip_bytes = sizeof header + (size_t)header.bytes;
      continue;
    }
    if (input_bytes - used < sizeof header + header.bytes) break;
    handle_command(&header, input + used + sizeof header);
    used += sizeof header + header.bytes;
  }
  memmove(input, input + used, input_bytes - used);
  input_bytes -= used;
}

/* Kills runs that are past their deadline. Returns the milliseconds until the next deadline, or -1 if there is none. */
static int watch_deadlines(void) {
  uint64_t now = now_micros(), next = UINT64_MAX;
  for (uint32_t number = 0; number < SANDBOXES; number += 1) {
    struct sandbox *sandbox = &sandboxes[number];
    if (sandbox->state != RUNNING || sandbox->timed_out) continue;
    if (sandbox->deadline_micros <= now) {
      sandbox->timed_out = 1;
      end(sandbox);
    } else if (sandbox->deadline_micros < next) {
      next = sandbox->deadline_micros;
    }
  }
  if (next == UINT64_MAX) return -1;
  uint64_t wait_ms = (next - now) / 1000 + 1;
  return wait_ms > 3600000 ? 3600000 : (int)wait_ms;
}

/* Best effort: gives the user's I/O priority over ours and the sandboxes', with ioprio_set(2). */
static void lower_io_priority(void) {
  enum { WHO_PROCESS = 1, CLASS_IDLE = 3, CLASS_SHIFT = 13 };
  (void)!syscall(SYS_ioprio_set, WHO_PROCESS, 0, CLASS_IDLE << CLASS_SHIFT);
}

static struct failure begin(int argc, char **argv) {
  if (argc >= 6 && strcmp(argv[1], "namespaces") == 0) {
    confined = 1;
    snprintf(disk_options, sizeof disk_options, "mode=0777,size=%s,nr_inodes=%s", argv[4], argv[5]);
    if (argc > 6) store_folder = argv[6];
    if (argc > 7) shipped_entries = argv + 7;
  } else if (argc == 5 && strcmp(argv[1], "plain") == 0) {
    work_folder = argv[4];
  } else {
    exit(2);
  }
  frame_max = strtoul(argv[2], NULL, 10);
  printed_max = (off_t)strtoul(argv[3], NULL, 10);
  input = malloc(sizeof(struct command_header) + frame_max);
  if (input == NULL) return fail(STEP_REQUEST);
  runs_as_nobody = can_become_nobody(confined);
  if (confined) return confine();
  return filter_system_calls() == 0 ? (struct failure){.step = STEP_NONE} : fail(STEP_FILTER);
}

int main(int argc, char **argv) {
  signal(SIGPIPE, SIG_IGN);
  lower_io_priority();
  umask(022); /* The compile's user must be able to read some of the directories we create. */
  sigset_t children;
  sigemptyset(&children);
  sigaddset(&children, SIGCHLD);
  sigprocmask(SIG_BLOCK, &children, NULL);
  do dev_null = open("/dev/null", O_RDONLY | O_CLOEXEC);
  while (dev_null >= 0 && dev_null < RESERVED_FILES);
  int ended = signalfd(-1, &children, SFD_CLOEXEC | SFD_NONBLOCK);
  shared = mmap(NULL, SANDBOXES * sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (dev_null < 0 || ended < 0 || shared == MAP_FAILED || pipe2(ready, O_CLOEXEC) != 0) return 1;
  for (uint32_t number = 0; number < SANDBOXES; number += 1) sandboxes[number].mounts = -1;

  struct failure failure = begin(argc, argv);
  if (failure.step != STEP_NONE) return report_failure(REPORT_READY, 0, failure), 1;
  atexit(end_all);
  prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0); /* We reap what an unconfined compiler leaves behind. */
  int store = confined ? open_store() : -1;
  uint32_t capabilities = (store >= 0 ? READY_TREES : 0) | (confined && can_mask() ? READY_MASKS : 0);
  if (!confined && landlock_version() > 0) capabilities |= READY_LANDLOCK;
  if (store >= 0) close(store);
  send_report((struct report_frame){.report = REPORT_READY, .value = capabilities});

  for (;;) {
    struct pollfd waiting[] = {{STDIN_FILENO, POLLIN, 0}, {ended, POLLIN, 0}, {ready[0], POLLIN, 0}};
    if (poll(waiting, 3, watch_deadlines()) < 0 && errno != EINTR) return 1;
    if (waiting[2].revents != 0) report_ready_sandboxes();
    if (waiting[1].revents != 0) {
      struct signalfd_siginfo ignored;
      while (read(ended, &ignored, sizeof ignored) > 0) continue;
      reap();
    }
    if (waiting[0].revents != 0) read_commands();
  }
}
