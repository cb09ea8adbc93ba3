#include "agent-socket.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#ifdef __linux__
#include <sys/syscall.h>
#endif
#include <sys/un.h>
#include <unistd.h>

#include "crc32.h"
#include "descriptors.h"
#include "fatal.h"
#include "constants.h"
#include "constraints.h"
#include "process-state.h"
#include "received.h"
#include "signals.h"
#include "text.h"
#include "traced.h"
#include "utc-offset.h"

#ifndef MSG_NOSIGNAL
#define MSG_NOSIGNAL 0 /* macOS has SO_NOSIGPIPE instead. */
#endif
#ifndef O_PATH
#define O_PATH O_RDONLY
#endif

static int agent = -1;

static const char *variable(const char *name) {
  const char *value = getenv(name);
  return value == NULL || *value == '\0' ? NULL : value;
}

/*
 * The default state directory. Mirrors src/base/state/state-folder.ts, except that a static program cannot read the user
 * database.
 */
static const char *default_state_directory(void) {
  const char *home = variable("HOME");
  if (home != NULL && home[0] != '/') home = NULL;
#ifdef __APPLE__
  return home == NULL ? NULL : text("%s/Library/Application Support/hybridgrid", home);
#else
  const char *state = variable("XDG_STATE_HOME");
  if (state != NULL && state[0] == '/') return text("%s/hybridgrid", state);
  return home == NULL ? NULL : text("%s/.local/state/hybridgrid", home);
#endif
}

char *file_view(void) {
#ifdef __linux__
  char mounts[64];
  struct stat root = {0};
  ssize_t length = readlink("/proc/self/ns/mnt", mounts, sizeof mounts);
  stat("/", &root);
  return text("%.*s %ju:%ju", length < 0 ? 0 : (int)length, mounts, (uintmax_t)root.st_dev, (uintmax_t)root.st_ino);
#else
  return text("%s", "");
#endif
}

/* Asks the kernel directly: under fakeroot, a dynamically linked libc reports root. */
uid_t user_id(void) {
#if defined __linux__ && defined __LP64__
  return (uid_t)syscall(SYS_geteuid);
#else
  return geteuid();
#endif
}

/* The per-user socket directory for this state directory and file view. Mirrors src/base/files/private-folder.ts. */
static const char *private_folder(const char *state_folder) {
  const char *served = text("%s %s", state_folder == NULL ? "" : state_folder, file_view());
  uint32_t name = crc32_of(0, (const unsigned char *)served, strlen(served));
  return text("/tmp/hybridgrid-%ju/%08x", (uintmax_t)user_id(), (unsigned)name);
}

/* The agent can make us write files, so it must run as our user or as root. */
static bool is_trusted(int fd) {
#ifdef __linux__
  struct ucred peer;
  socklen_t size = sizeof peer;
  if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) < 0) return false;
  return peer.uid == 0 || peer.uid == user_id();
#else
  uid_t user;
  gid_t group;
  return getpeereid(fd, &user, &group) == 0 && (user == 0 || user == geteuid());
#endif
}

static bool connect_path(int fd, const char *path) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  strcpy(address.sun_path, path);
  return connect(fd, (struct sockaddr *)&address, sizeof address) == 0;
}

/* Socket addresses are short, so a long path is reached by changing into its directory while connecting. */
static bool connect_inside(int fd, const char *folder) {
  int current = private_descriptor(open(".", O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (current < 0) return false;
  bool connected = chdir(folder) == 0 && connect_path(fd, SOCKET_NAME);
  if (fchdir(current) < 0) fatal(EXIT_NO_FALLBACK, NULL, "cannot return to the working directory: %s", strerror(errno));
  close(current);
  return connected;
}

static int open_socket(void) {
#ifdef SOCK_CLOEXEC
  return private_descriptor(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
#else
  int fd = private_descriptor(socket(AF_UNIX, SOCK_STREAM, 0));
  int yes = 1;
  fcntl(fd, F_SETFL, O_NONBLOCK);
  setsockopt(fd, SOL_SOCKET, SO_NOSIGPIPE, &yes, sizeof yes);
  return fd;
#endif
}

static bool connect_in(const char *folder) {
  agent = open_socket();
  if (agent < 0) return false;
  const char *path = text("%s/" SOCKET_NAME, folder);
  bool fits = strlen(path) < sizeof((struct sockaddr_un *)0)->sun_path;
  if ((fits ? connect_path(agent, path) : connect_inside(agent, folder)) && is_trusted(agent)) return true;
  disconnect_agent();
  return false;
}

bool find_agent(bool (*is_in)(const char *folder)) {
  const char *named = variable("HG_SOCKET_DIR") != NULL ? variable("HG_SOCKET_DIR") : variable("HG_HOME");
  const char *home = variable("HOME");
  if (named != NULL && named[0] == '~' && named[1] == '/' && home != NULL) named = text("%s%s", home, named + 1);
  if (named != NULL) return is_in(named) || is_in(private_folder(named));
  /* The default directory may be shared with another machine's or container's node; ours then uses the private one. */
  const char *usual = default_state_directory();
  return is_in(private_folder(usual)) || (usual != NULL && is_in(usual));
}

bool connect_to_agent(void) { return find_agent(connect_in); }

void use_as_agent(int fd) {
  agent = fd;
  fcntl(fd, F_SETFD, FD_CLOEXEC);
}

int agent_fd(void) { return agent; }

/* The agent rejects a working directory with `.` or `..` components, so such a PWD is not used. */
static bool has_dots(const char *path) {
  for (const char *at = path; (at = strstr(at, "/.")) != NULL; at++) {
    size_t dots = strspn(at + 1, ".");
    if (dots <= 2 && (at[1 + dots] == '/' || at[1 + dots] == '\0')) return true;
  }
  return false;
}

/* Finds the working directory as compilers do: PWD, with its symlinks, if it names the current directory. */
static char *working_folder(void) {
  const char *pwd = getenv("PWD");
  struct stat named, current;
  bool fits = pwd != NULL && pwd[0] == '/' && !has_dots(pwd);
  if (fits && stat(pwd, &named) == 0 && stat(".", &current) == 0 && named.st_dev == current.st_dev &&
      named.st_ino == current.st_ino)
    return strdup(pwd);
  return getcwd(NULL, 0);
}

char *terminal_width(void) {
  struct winsize window;
  return ioctl(STDERR_FILENO, TIOCGWINSZ, &window) == 0 ? text(WIDTH_VARIABLE "=%u", (unsigned)window.ws_col) : NULL;
}

/* Whether MAKEFLAGS names descriptors that a compiler would not inherit, as in a recipe that make finds not recursive. */
static bool is_jobserver_closed(void) {
  const char *option = NULL;
  for (const char *at = getenv("MAKEFLAGS"); at != NULL && (at = strstr(at, "--jobserver-")) != NULL; at++) option = at;
  const char *value = option == NULL ? NULL : strchr(option, '=');
  if (value == NULL) return false;
  char *end;
  int reading = (int)strtol(value + 1, &end, 10);
  if (*end != ',') return false;
  return fcntl(reading, F_GETFD) != 0 || fcntl((int)strtol(end + 1, NULL, 10), F_GETFD) != 0;
}

/* Whether nobody can see in which order stdout and stderr are written. */
static bool are_streams_separate(void) {
  struct stat out, err;
  if (fstat(STDOUT_FILENO, &out) != 0 || fstat(STDERR_FILENO, &err) != 0) return false;
  if (S_ISCHR(err.st_mode)) return !isatty(STDERR_FILENO);
  return out.st_dev != err.st_dev || out.st_ino != err.st_ino;
}

/* The working directory without symlinks. NULL if the agent could not read it. */
static char *real_folder(void) {
  char *real[] = {getcwd(NULL, 0), NULL};
  return real[0] != NULL && all_utf8(real) ? real[0] : NULL;
}

int stream_flags(int wanted) {
  int flags = 0;
  if ((wanted & STDERR_IS_TERMINAL) && isatty(STDERR_FILENO)) flags |= STDERR_IS_TERMINAL;
  if ((wanted & STDOUT_IS_TERMINAL) && isatty(STDOUT_FILENO)) flags |= STDOUT_IS_TERMINAL;
  if ((wanted & STREAMS_ARE_SEPARATE) && are_streams_separate()) flags |= STREAMS_ARE_SEPARATE;
  if ((wanted & JOBSERVER_IS_CLOSED) && is_jobserver_closed()) flags |= JOBSERVER_IS_CLOSED;
  return flags;
}

/* Adds the fields of a hello that precede the environment. */
static bool put_call(struct bytes *frame, const struct call *call, int streams, const char *view) {
  char *cwd = working_folder();
  if (cwd == NULL) return false; /* The directory was removed; the compiler will report that. */
  mode_t mask = umask(022);
  umask(mask);
  put_u32(frame, LAUNCHER_PROTOCOL_VERSION);
  put_u8(frame, (uint8_t)(streams | (call->announces_place ? ANNOUNCES_PLACE : 0)));
  put_u32(frame, mask);
  put_string(frame, view);
  put_string(frame, cwd);
  put_string(frame, call->tool);
  put_string(frame, call->compiler);
  put_list(frame, call->args);
  free(cwd);
  return true;
}

bool describe_call(struct bytes *description, const struct call *call) {
  if (!put_call(description, call, 0, "")) return false;
  char *facts[] = {real_folder(), call->is_relative ? call->called_path : NULL};
  for (size_t at = 0; at < sizeof facts / sizeof *facts; at++) put_string(description, facts[at] == NULL ? "" : facts[at]);
  return true;
}

char **build_variables(void) {
  static const char *const NAMES[] = BUILD_VARIABLES;
  static char *variables[sizeof NAMES / sizeof *NAMES];
  char **next = variables;
  for (const char *const *name = NAMES; *name != NULL; name++)
    if (getenv(*name) != NULL) *next++ = text("%s=%s", *name, getenv(*name));
  *next = NULL;
  return variables;
}

bool put_brief_hello(struct bytes *frame, const struct call *call) {
  begin_frame(frame, HELLO);
  if (!put_call(frame, call, 0, file_view())) return false;
  put_list(frame, build_variables());
  end_frame(frame);
  return true;
}

static struct named_record record;

void name_record_in_hello(struct named_record named) { record = named; }

static void put_string_fact(struct bytes *frame, enum fact fact, const char *value) {
  if (value == NULL) return;
  put_u8(frame, (uint8_t)fact);
  put_string(frame, value);
}

static void put_process_fact(struct bytes *frame, enum fact fact, long pid) {
  if (pid == 0) return;
  put_u8(frame, (uint8_t)fact);
  put_u32(frame, (uint32_t)pid);
}

static bool send_call(struct bytes *frame, const struct call *call) {
  const char *view = text("%s%s", file_view(), is_traced() ? TRACED_VIEW : "");
  if (!put_call(frame, call, stream_flags(~0), view)) return false;
  put_list(frame, joined_lists(environ, (char *[]){terminal_width(), NULL}));
  put_string_fact(frame, FACT_CALLED_AS, call->is_relative ? call->called_path : NULL);
  put_string_fact(frame, FACT_REAL_CWD, real_folder());
  put_utc_offset(frame);
  put_constraints(frame);
  put_process_fact(frame, FACT_PID, getpid());
  put_process_fact(frame, FACT_COMMAND_TRACER, command_tracer());
  if (record.name != NULL) {
    put_u8(frame, FACT_RECORD);
    put_u8(frame, record.flags);
    put_string(frame, record.name);
    put_u32(frame, record.crc);
    put_string(frame, record.failures);
    put_string(frame, record.set);
  }
  return send_frame(frame);
}

bool send_hello(const struct call *call) {
  struct bytes frame = {0};
  begin_frame(&frame, HELLO);
  return send_call(&frame, call);
}

bool send_build(const struct call *call) {
  struct bytes frame = {0};
  begin_frame(&frame, BUILD);
  bool has_screen = isatty(STDOUT_FILENO) && isatty(STDERR_FILENO);
  put_u8(&frame, has_screen ? HAS_SCREEN : 0);
  return send_call(&frame, call);
}

bool send_to_agent(const struct bytes *frame) {
  if (agent < 0 || frame->length > FRAME_HEAD_BYTES + LAUNCHER_FRAME_MAX_BYTES) return false;
  for (size_t at = 0; at < frame->length;) {
    ssize_t sent = send(agent, frame->at + at, frame->length - at, MSG_NOSIGNAL);
    if (sent > 0) {
      at += (size_t)sent;
    } else if (sent < 0 && errno == EAGAIN) {
      struct pollfd writable = {.fd = agent, .events = POLLOUT};
      if (wait_for(&writable, 1, LAUNCHER_SILENCE_MS) == 0) return false;
    } else if (sent == 0 || errno != EINTR) {
      return false;
    }
  }
  return true;
}

bool receive_from_agent(void) {
  size_t room;
  unsigned char *at = receive_buffer(&room);
  ssize_t received = recv(agent, at, room, 0);
  if (received > 0) note_received((size_t)received);
  return received > 0 || (received < 0 && (errno == EAGAIN || errno == EINTR));
}

bool await_frame(uint8_t *type, struct fields *fields, int timeout_ms) {
  for (;;) {
    enum frame_status received = next_frame(type, fields);
    if (received == FRAME_INVALID) return false;
    if (received == FRAME_READY && *type != KEEPALIVE) return true;
    if (received == FRAME_READY) continue;
    struct pollfd readable = {.fd = agent, .events = POLLIN};
    if (wait_for(&readable, 1, timeout_ms) == 0 || !receive_from_agent()) return false;
  }
}

void keep_agent_open(void) {
  int kept = fcntl(agent, F_DUPFD, KEPT_DESCRIPTOR_MIN);
  if (kept < 0) fcntl(agent, F_SETFD, 0);
}

void disconnect_agent(void) {
  if (agent >= 0) close(agent);
  agent = -1;
}

const char *ask_agent(const char *query, const char *json) {
  struct bytes frame = {0};
  uint8_t type;
  struct fields fields;
  begin_frame(&frame, QUERY);
  put_string(&frame, query);
  put_string(&frame, json);
  bool is_answered = connect_to_agent() && send_frame(&frame) && await_frame(&type, &fields, LAUNCHER_SILENCE_MS) && type == ANSWER;
  const char *answer = is_answered ? take_string(&fields) : NULL;
  disconnect_agent();
  discard_received();
  return answer;
}
