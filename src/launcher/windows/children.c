#include "../children.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "../agent-socket.h"
#include "../find-compiler.h"
#include "../text.h"
#include "../wire.h"
#include "children.h"
#include "command-line.h"
#include "programs.h"
#include "wide.h"

enum {
  CHUNK_BYTES = 64 * 1024,
  /* How long to wait for output after a child exits: a descendant may hold the pipe open forever. */
  DRAIN_MS = 200
};
enum { NO_STEP, RUNNING, ENDED };

/* The read end of a child's captured stream. */
struct capture {
  HANDLE pipe;
  OVERLAPPED reading;
  bool is_reading;
  unsigned char chunk[CHUNK_BYTES];
};

struct child {
  struct program program; /* The entry is free if there is no process. */
  uint32_t number;
  bool is_last_step;
  struct capture *captures[2]; /* stdout, stderr */
};

static struct child children[LAUNCHER_CHILDREN_MAX];
static int last_step = NO_STEP;
static int last_step_code;

static bool is_changed_by(const char *variable, char *const *changes) {
  size_t name = strcspn(variable + 1, "=") + 1; /* cmd.exe's own variables start with `=`. */
  for (; *changes != NULL; changes++) {
    size_t length = strcspn(*changes, "=");
    if (length == name && same_name(text("%.*s", (int)length, *changes), text("%.*s", (int)name, variable))) return true;
  }
  return false;
}

/* Our environment with these changes, as a block for CreateProcess. */
static wchar_t *changed_environment(char *const *changes) {
  wchar_t *ours = GetEnvironmentStringsW();
  size_t length = 2, used = 0;
  for (const wchar_t *at = ours; *at != L'\0'; at += wcslen(at) + 1) length += wcslen(at) + 1;
  for (char *const *change = changes; *change != NULL; change++) length += strlen(*change) + 1;
  wchar_t *changed = reallocate(NULL, length * sizeof *changed);
  for (const wchar_t *at = ours; *at != L'\0'; at += wcslen(at) + 1) {
    char *variable = narrow(at, NULL);
    if (!is_changed_by(variable, changes)) {
      wcscpy(changed + used, at);
      used += wcslen(at) + 1;
    }
    free(variable);
  }
  for (char *const *change = changes; *change != NULL; change++) {
    if (strchr(*change, '=') == NULL) continue;
    wchar_t *variable = wide(*change);
    wcscpy(changed + used, variable);
    used += wcslen(variable) + 1;
    free(variable);
  }
  changed[used] = changed[used + 1] = L'\0';
  FreeEnvironmentStringsW(ours);
  return changed;
}

static void close_capture(struct capture **capture) {
  if (*capture == NULL) return;
  if ((*capture)->is_reading) {
    DWORD count;
    CancelIo((*capture)->pipe);
    GetOverlappedResult((*capture)->pipe, &(*capture)->reading, &count, TRUE); /* The read may still use our buffer. */
  }
  CloseHandle((*capture)->pipe);
  CloseHandle((*capture)->reading.hEvent);
  free(*capture);
  *capture = NULL;
}

/*
 * The handle for one stream of a child. Unless it is our own stream, the caller closes it once the child has started.
 */
static HANDLE stream_for(enum stream_use use, DWORD own, struct capture **capture) {
  static unsigned made;
  SECURITY_ATTRIBUTES inherited = {.nLength = sizeof inherited, .bInheritHandle = TRUE};
  if (use == INHERIT) return GetStdHandle(own);
  if (use == DISCARD)
    return CreateFileW(L"NUL", GENERIC_WRITE, FILE_SHARE_READ | FILE_SHARE_WRITE, &inherited, OPEN_EXISTING, 0, NULL);
  wchar_t *name = wide(text("\\\\.\\pipe\\hybridgrid-child-%lu-%u", (unsigned long)GetCurrentProcessId(), made++));
  HANDLE pipe = CreateNamedPipeW(name, PIPE_ACCESS_INBOUND | FILE_FLAG_OVERLAPPED | FILE_FLAG_FIRST_PIPE_INSTANCE,
                                 PIPE_TYPE_BYTE | PIPE_REJECT_REMOTE_CLIENTS, 1, 0, CHUNK_BYTES, 0, NULL);
  HANDLE write_end =
      pipe == INVALID_HANDLE_VALUE ? pipe : CreateFileW(name, GENERIC_WRITE, 0, &inherited, OPEN_EXISTING, 0, NULL);
  free(name);
  if (write_end == INVALID_HANDLE_VALUE) {
    if (pipe != INVALID_HANDLE_VALUE) CloseHandle(pipe);
    return write_end;
  }
  *capture = reallocate(NULL, sizeof **capture);
  memset(*capture, 0, sizeof **capture);
  (*capture)->pipe = pipe;
  (*capture)->reading.hEvent = CreateEventW(NULL, TRUE, FALSE, NULL);
  return write_end;
}

static struct child *free_entry(void) {
  for (int i = 0; i < LAUNCHER_CHILDREN_MAX; i++) {
    if (children[i].program.process == NULL) return &children[i];
  }
  return NULL;
}

int start_child(const struct run *run) {
  struct child *entry = free_entry();
  if (entry == NULL) return EAGAIN;
  struct child child = {.number = run->number, .is_last_step = run->out == INHERIT && run->err == INHERIT};
  HANDLE streams[3] = {GetStdHandle(STD_INPUT_HANDLE), stream_for(run->out, STD_OUTPUT_HANDLE, &child.captures[0]),
                       stream_for(run->err, STD_ERROR_HANDLE, &child.captures[1])};
  char *path = strpbrk(run->argv[0], "/\\") == NULL ? find_in_path(run->argv[0]) : run->argv[0];
  wchar_t *line = build_command_line(run->argv), *variables = changed_environment(run->env);
  bool has_streams = streams[1] != INVALID_HANDLE_VALUE && streams[2] != INVALID_HANDLE_VALUE;
  int error = path == NULL ? ENOENT : !has_streams ? EIO : start_program(path, line, streams, variables, &child.program);
  free(line);
  free(variables);
  if (run->out != INHERIT) CloseHandle(streams[1]);
  if (run->err != INHERIT) CloseHandle(streams[2]);
  if (error != 0) {
    close_capture(&child.captures[0]);
    close_capture(&child.captures[1]);
    return error;
  }
  *entry = child;
  if (child.is_last_step) last_step = RUNNING;
  return 0;
}

void kill_child(uint32_t number) {
  for (int i = 0; i < LAUNCHER_CHILDREN_MAX; i++) {
    if (children[i].program.process != NULL && children[i].number == number) kill_program(&children[i].program);
  }
}

/* Starts a read if none is pending. Returns false at end of file. */
static bool start_read(struct capture *capture) {
  if (capture->is_reading) return true;
  if (!ReadFile(capture->pipe, capture->chunk, CHUNK_BYTES, NULL, &capture->reading) && GetLastError() != ERROR_IO_PENDING)
    return false;
  return capture->is_reading = true;
}

DWORD children_events(HANDLE *events) {
  DWORD count = 0;
  for (int i = 0; i < LAUNCHER_CHILDREN_MAX; i++) {
    if (children[i].program.process == NULL) continue;
    events[count++] = children[i].program.process;
    for (int stream = 0; stream < 2; stream++) {
      struct capture **capture = &children[i].captures[stream];
      if (*capture != NULL && !start_read(*capture)) close_capture(capture);
      if (*capture != NULL) events[count++] = (*capture)->reading.hEvent;
    }
  }
  return count;
}

/* Forwards one chunk of the child's output to the agent, waiting at most `within_ms` for it. */
enum forward_result { FORWARDED, NOTHING_YET, AGENT_LOST };
static enum forward_result forward(struct child *child, int stream, DWORD within_ms) {
  struct capture **capture = &child->captures[stream];
  if (*capture == NULL) return NOTHING_YET;
  bool is_open = start_read(*capture);
  if (is_open && WaitForSingleObject((*capture)->reading.hEvent, within_ms) != WAIT_OBJECT_0) return NOTHING_YET;
  DWORD count = 0;
  if (is_open) {
    (*capture)->is_reading = false;
    is_open = GetOverlappedResult((*capture)->pipe, &(*capture)->reading, &count, FALSE);
  }
  if (!is_open) {
    close_capture(capture);
    return NOTHING_YET;
  }
  struct bytes frame = {0};
  begin_frame(&frame, OUTPUT);
  put_u32(&frame, child->number);
  put_u8(&frame, (uint8_t)(stream + 1));
  put(&frame, (*capture)->chunk, count);
  return send_frame(&frame) ? FORWARDED : AGENT_LOST;
}

static bool report(const struct child *child, DWORD code) {
  JOBOBJECT_BASIC_ACCOUNTING_INFORMATION times = {0};
  JOBOBJECT_EXTENDED_LIMIT_INFORMATION memory = {0};
  QueryInformationJobObject(child->program.job, JobObjectBasicAccountingInformation, &times, sizeof times, NULL);
  QueryInformationJobObject(child->program.job, JobObjectExtendedLimitInformation, &memory, sizeof memory, NULL);
  struct bytes frame = {0};
  begin_frame(&frame, EXITED);
  put_u32(&frame, child->number);
  put_u8(&frame, 0);
  put_u32(&frame, code);
  put_u64(&frame, (uint64_t)times.TotalUserTime.QuadPart / 10); /* In units of 100 ns. */
  put_u64(&frame, (uint64_t)times.TotalKernelTime.QuadPart / 10);
  put_u64(&frame, memory.PeakProcessMemoryUsed / 1024);
  return send_frame(&frame);
}

static void forget(struct child *child, DWORD code) {
  if (child->is_last_step) {
    last_step = ENDED;
    last_step_code = (int)code;
  }
  close_capture(&child->captures[0]);
  close_capture(&child->captures[1]);
  release_program(&child->program);
  child->program.process = NULL;
}

static bool serve_child(struct child *child) {
  DWORD code = 0;
  bool ended = WaitForSingleObject(child->program.process, 0) == WAIT_OBJECT_0;
  if (ended) GetExitCodeProcess(child->program.process, &code);
  for (int stream = 0; stream < 2; stream++) {
    enum forward_result forward_result;
    do forward_result = forward(child, stream, ended ? DRAIN_MS : 0);
    while (ended && forward_result == FORWARDED);
    if (forward_result == AGENT_LOST) return false;
  }
  if (!ended) return true;
  bool sent = report(child, code);
  forget(child, code);
  return sent;
}

bool serve_children(void) {
  for (int i = 0; i < LAUNCHER_CHILDREN_MAX; i++) {
    if (children[i].program.process != NULL && !serve_child(&children[i])) return false;
  }
  return true;
}

bool await_last_step(int *code) {
  for (int i = 0; i < LAUNCHER_CHILDREN_MAX; i++) {
    struct child *child = &children[i];
    if (child->program.process == NULL || !child->is_last_step) continue;
    DWORD ended_with = 0;
    WaitForSingleObject(child->program.process, INFINITE);
    GetExitCodeProcess(child->program.process, &ended_with);
    forget(child, ended_with);
  }
  *code = last_step_code;
  return last_step == ENDED;
}

void kill_children(void) {
  for (int i = 0; i < LAUNCHER_CHILDREN_MAX; i++) {
    if (children[i].program.process == NULL) continue;
    kill_program(&children[i].program);
    forget(&children[i], 1);
  }
}
