#include "children.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#ifdef __linux__
#include <sys/prctl.h>
#endif
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "agent-socket.h"
#include "descriptors.h"
#include "monotonic.h"
#include "signals.h"
#include "text.h"
#include "wire.h"

enum {
  CHUNK_BYTES = 64 * 1024, /* The capacity of a pipe. */
  OUTPUT_BUFFER_BYTES = 4096,
  /* How long a compiler gets to remove its files after SIGTERM. */
  GRACE_ROUNDS = 1000,
  GRACE_ROUND_MS = 2,
  GROUP_GRACE_ROUNDS = 250,
  /* Even SIGKILL needs CPU time on a busy machine. A process that takes longer is stuck in the kernel. */
  KILLED_ROUNDS = 5000
};
enum { NO_STEP, RUNNING, ENDED };

struct child {
  pid_t pid; /* 0 if this entry is free. */
  uint32_t number;
  bool has_group, was_killed, is_last_step;
  int64_t killed_at;
  int pipes[2]; /* stdout, stderr; -1 if not captured. */
  struct bytes unsent[2]; /* The next frame of each; empty if it has not been begun. */
};

static struct child children[CHILDREN_MAX];
static int entries_used;
static int last_step = NO_STEP;
static int last_step_status;
static int last_signal;
static bool adopts_orphans;

int last_child_signal(void) { return last_signal; }

static struct child *free_entry(void) {
  for (int i = 0; i < entries_used; i++) {
    if (children[i].pid == 0) return &children[i];
  }
  return entries_used < CHILDREN_MAX ? &children[entries_used++] : NULL;
}

/* Whether `variable` is what `change` sets or unsets. */
static bool is_changed_by(const char *variable, const char *change) {
  size_t name = strcspn(change, "=");
  return strncmp(variable, change, name) == 0 && variable[name] == '=';
}

char **changed_environment(char **changes) {
  size_t count = 0;
  char **changed = reallocate(NULL, (list_length(environ) + list_length(changes) + 1) * sizeof *changed);
  for (char **variable = environ; *variable != NULL; variable++) {
    char **change = changes;
    while (*change != NULL && !is_changed_by(*variable, *change)) change++;
    if (*change == NULL) changed[count++] = *variable;
  }
  for (char **change = changes; *change != NULL; change++) {
    if (strchr(*change, '=') != NULL) changed[count++] = *change;
  }
  changed[count] = NULL;
  return changed;
}

bool is_set_after(const char *name, char **changes) {
  while (*changes != NULL && !is_changed_by(*changes, name)) changes++;
  return *changes != NULL || getenv(name) != NULL;
}

/*
 * Sets up one output stream of a child. For a captured stream, `read_end` receives our end of the pipe and `write_end` the
 * child's.
 */
static int prepare_stream(posix_spawn_file_actions_t *actions, enum stream_use use, int stream, int *read_end, int *write_end) {
  if (use == DISCARD) return posix_spawn_file_actions_addopen(actions, stream, "/dev/null", O_WRONLY, 0);
  if (use == INHERIT) return 0;
  int ends[2];
  if (open_pipe(ends) < 0) return errno;
  *read_end = ends[0];
  *write_end = ends[1];
  fcntl(*read_end, F_SETFL, O_NONBLOCK);
  return posix_spawn_file_actions_adddup2(actions, *write_end, stream);
}

static int spawn(struct child *child, const struct run *run, posix_spawn_file_actions_t *actions) {
  posix_spawnattr_t attributes;
  sigset_t mask = *inherited_mask();
  short flags = POSIX_SPAWN_SETSIGMASK;
  posix_spawnattr_init(&attributes);
  if (child->has_group) {
    sigaddset(&mask, SIGTTOU); /* Lets it write to the terminal even with `stty tostop`. */
    sigaddset(&mask, SIGTTIN); /* Makes terminal reads fail instead of stopping it forever. */
    flags |= POSIX_SPAWN_SETPGROUP;
    posix_spawnattr_setpgroup(&attributes, 0);
  }
  posix_spawnattr_setsigmask(&attributes, &mask);
  posix_spawnattr_setflags(&attributes, flags);
  char **environment = changed_environment(run->env);
  const char *executable = run->executable != NULL ? run->executable : run->argv[0];
  int error = posix_spawnp(&child->pid, executable, actions, &attributes, run->argv, environment);
  free(environment);
  posix_spawnattr_destroy(&attributes);
  return error;
}

static void close_pipe(int *fd) {
  if (*fd >= 0) close(*fd);
  *fd = -1;
}

/* The terminal signals only its foreground group, which these children have left. */
static void signal_groups(int signal) {
  for (int i = 0; i < entries_used; i++) {
    if (children[i].pid != 0 && children[i].has_group) kill(-children[i].pid, signal);
  }
}

int start_child(const struct run *run) {
  struct child *entry = free_entry();
  if (entry == NULL || child_ended_fd() < 0) return EAGAIN;
  notify_of_suspension(signal_groups);
  adopt_orphans(true);
  /* A process group lets us kill all its descendants, but a child that uses the terminal must stay in our group. */
  struct child child = {.number = run->number, .has_group = run->out != INHERIT || !isatty(STDIN_FILENO), .pipes = {-1, -1}};
  child.is_last_step = run->out == INHERIT && run->err == INHERIT;
  int write_end[2] = {-1, -1};
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  int error = prepare_stream(&actions, run->out, STDOUT_FILENO, &child.pipes[0], &write_end[0]);
  if (error == 0) error = prepare_stream(&actions, run->err, STDERR_FILENO, &child.pipes[1], &write_end[1]);
  if (error == 0) error = spawn(&child, run, &actions);
  posix_spawn_file_actions_destroy(&actions);
  for (int i = 0; i < 2; i++) {
    close_pipe(&write_end[i]);
    if (error != 0) close_pipe(&child.pipes[i]);
  }
  if (error != 0) return error;
  *entry = child;
  if (child.is_last_step) last_step = RUNNING;
  return 0;
}

static void send_signal(const struct child *child, int signal) { kill(child->has_group ? -child->pid : child->pid, signal); }

void kill_child(uint32_t number) {
  for (int i = 0; i < entries_used; i++) {
    struct child *child = &children[i];
    if (child->pid == 0 || child->number != number) continue;
    if (!child->was_killed) child->killed_at = now_ms();
    child->was_killed = true;
    send_signal(child, SIGTERM);
    send_signal(child, SIGCONT); /* A stopped process cannot handle SIGTERM. */
  }
}

void adopt_orphans(bool yes) {
  adopts_orphans = yes;
#ifdef __linux__
  prctl(PR_SET_CHILD_SUBREAPER, yes);
#endif
}

void reap_orphans(void) {
  while (adopts_orphans && waitpid(-1, NULL, WNOHANG) > 0) continue;
}

/*
 * Kills what a killed driver left running, and waits for it: the next compiler may write the same files. It has had
 * SIGTERM too, and first gets a moment to clean up. The launchers within a link have children and files of their own.
 */
static void kill_group(pid_t leader) {
  struct timespec round = {.tv_nsec = GRACE_ROUND_MS * 1000 * 1000};
  for (int rounds = 0; rounds < GROUP_GRACE_ROUNDS + KILLED_ROUNDS; rounds++) {
    while (waitpid(-leader, NULL, WNOHANG) > 0) continue;
    if (kill(-leader, rounds < GROUP_GRACE_ROUNDS ? 0 : SIGKILL) != 0) return;
    nanosleep(&round, NULL);
  }
}

/* Removes the child from the table if it has exited. Returns false while it runs. */
static bool reap(struct child *child, int options, int *status, struct rusage *usage) {
  pid_t pid = wait4(child->pid, status, options, usage);
  if (pid == 0 || (pid < 0 && errno == EINTR)) return false;
  if (pid < 0) *status = 127 << 8; /* Already reaped: should not happen, but must not hang. */
  if (child->was_killed && child->has_group) kill_group(child->pid);
  if (!child->was_killed) last_signal = WIFSIGNALED(*status) ? WTERMSIG(*status) : 0;
  if (child->is_last_step) {
    last_step = ENDED;
    last_step_status = *status;
  }
  child->pid = 0;
  return true;
}

nfds_t poll_children(struct pollfd *fds) {
  nfds_t count = 0;
  for (int i = 0; i < entries_used; i++) {
    if (children[i].pid == 0) continue;
    if (count == 0) fds[count++] = (struct pollfd){.fd = child_ended_fd(), .events = POLLIN};
    for (int stream = 0; stream < 2; stream++) {
      int fd = children[i].pipes[stream];
      if (fd >= 0) fds[count++] = (struct pollfd){.fd = fd, .events = POLLIN};
    }
  }
  return count;
}

static bool send_output(struct bytes *frame) { return frame->length == 0 || send_frame(frame); }

/* Reads from a child's pipe. More follows a full output buffer, so those are collected before the agent is woken. */
enum forward_result { FORWARDED, NOTHING_YET, AGENT_LOST };
static enum forward_result forward(struct child *child, int stream) {
  static char chunk[CHUNK_BYTES];
  ssize_t count = read(child->pipes[stream], chunk, sizeof chunk);
  if (count < 0 && (errno == EAGAIN || errno == EINTR)) return NOTHING_YET;
  if (count <= 0) {
    close_pipe(&child->pipes[stream]);
    return NOTHING_YET;
  }
  struct bytes *frame = &child->unsent[stream];
  if (frame->length == 0) {
    begin_frame(frame, OUTPUT);
    put_u32(frame, child->number);
    put_u8(frame, (uint8_t)(stream + 1));
  }
  put(frame, chunk, (size_t)count);
  bool may_wait = count % OUTPUT_BUFFER_BYTES == 0 && frame->length < CHUNK_BYTES;
  return may_wait || send_output(frame) ? FORWARDED : AGENT_LOST;
}

static uint64_t micros(struct timeval time) { return (uint64_t)time.tv_sec * 1000000 + (uint64_t)time.tv_usec; }

bool report_end(uint32_t number, int status, const struct rusage *usage) {
#ifdef __APPLE__
  uint64_t max_rss_kib = (uint64_t)usage->ru_maxrss / 1024;
#else
  uint64_t max_rss_kib = (uint64_t)usage->ru_maxrss;
#endif
  struct bytes frame = {0};
  begin_frame(&frame, EXITED);
  put_u32(&frame, number);
  put_u8(&frame, WIFSIGNALED(status) ? 1 : 0);
  put_u32(&frame, (uint32_t)(WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status)));
  put_u64(&frame, micros(usage->ru_utime));
  put_u64(&frame, micros(usage->ru_stime));
  put_u64(&frame, max_rss_kib);
  return send_frame(&frame);
}

static bool serve_child(struct child *child) {
  int status;
  struct rusage usage = {0};
  if (child->was_killed && now_ms() - child->killed_at > GRACE_ROUNDS * GRACE_ROUND_MS) send_signal(child, SIGKILL);
  bool ended = reap(child, WNOHANG, &status, &usage);
  /* Programs buffer stdout but not stderr, so if both have data, that of stderr is usually older. */
  for (int stream = 1; stream >= 0; stream--) {
    enum forward_result forward_result = NOTHING_YET;
    do { /* After exit, read only what is already in the pipe: a descendant may hold it open. */
      if (child->pipes[stream] >= 0) forward_result = forward(child, stream);
    } while (ended && forward_result == FORWARDED && child->pipes[stream] >= 0);
    if (forward_result == AGENT_LOST || (ended && !send_output(&child->unsent[stream]))) return false;
    if (ended) close_pipe(&child->pipes[stream]);
  }
  return !ended || report_end(child->number, status, &usage);
}

bool serve_children(void) {
  drain_child_ended();
  for (int i = 0; i < entries_used; i++) {
    if (children[i].pid != 0 && !serve_child(&children[i])) return false;
  }
  return true;
}

bool await_last_step(int *wait_status) {
  while (last_step == RUNNING) {
    struct pollfd ended = {.fd = child_ended_fd(), .events = POLLIN};
    wait_for(&ended, 1, -1);
    drain_child_ended();
    for (int i = 0; i < entries_used; i++) {
      struct rusage usage;
      if (children[i].pid != 0 && children[i].is_last_step) reap(&children[i], WNOHANG, wait_status, &usage);
    }
  }
  *wait_status = last_step_status;
  return last_step == ENDED;
}

void kill_children(void) {
  struct timespec round = {.tv_nsec = GRACE_ROUND_MS * 1000 * 1000};
  struct rusage usage;
  int status;
  for (int i = 0; i < entries_used; i++) {
    if (children[i].pid != 0) kill_child(children[i].number);
  }
  for (int i = 0; i < entries_used; i++) {
    struct child *child = &children[i];
    for (int rounds = 0; child->pid != 0 && !reap(child, WNOHANG, &status, &usage) && rounds < GRACE_ROUNDS; rounds++) {
      nanosleep(&round, NULL);
    }
    if (child->pid == 0) continue;
    send_signal(child, SIGKILL);
    while (!reap(child, 0, &status, &usage)) continue;
  }
  reap_orphans();
}
