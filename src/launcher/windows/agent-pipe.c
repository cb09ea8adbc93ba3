#include "agent-pipe.h"

#include <stdlib.h>
#include <string.h>

#include "../agent-socket.h"
#include "../constants.h"
#include "../received.h"
#include "../records/sha256.h"
#include "../text.h"
#include "../utc-offset.h"
#include "drives.h"
#include "wide.h"

/*
 * How many hex digits of the state directory's SHA-256 the pipe name contains. Mirrored in src/base/launcher/agent-address.ts.
 */
enum { NAME_DIGITS = 16 };

static HANDLE agent = INVALID_HANDLE_VALUE;
static OVERLAPPED reading, writing;
static bool is_reading, is_lost;

/* Mirrors src/base/state/state-folder.ts. */
static char *state_folder(void) {
  char *named = variable("HG_SOCKET_DIR");
  if (named == NULL) named = variable("HG_HOME");
  char *local = variable("LOCALAPPDATA"), *user = variable("USERPROFILE");
  bool is_below_home = named != NULL && named[0] == '~' && (named[1] == '/' || named[1] == '\\') && user != NULL;
  if (named != NULL) return is_below_home ? text("%s%s", user, named + 1) : named;
  if (local != NULL) return text("%s\\hybridgrid", local);
  return user == NULL ? NULL : text("%s\\AppData\\Local\\hybridgrid", user);
}

static TOKEN_USER *user_of(HANDLE process) {
  HANDLE token;
  TOKEN_USER *user = NULL;
  DWORD size = 0;
  if (!OpenProcessToken(process, TOKEN_QUERY, &token)) return NULL;
  GetTokenInformation(token, TokenUser, NULL, 0, &size);
  if (size > 0) user = reallocate(NULL, size);
  if (user != NULL && !GetTokenInformation(token, TokenUser, user, size, &size)) user = NULL;
  CloseHandle(token);
  return user;
}

bool is_own_pipe(HANDLE pipe) {
  ULONG id;
  if (!GetNamedPipeServerProcessId(pipe, &id)) return false;
  HANDLE server = OpenProcess(PROCESS_QUERY_LIMITED_INFORMATION, FALSE, id);
  if (server == NULL) return false;
  TOKEN_USER *theirs = user_of(server), *ours = user_of(GetCurrentProcess());
  CloseHandle(server);
  return theirs != NULL && ours != NULL && EqualSid(theirs->User.Sid, ours->User.Sid);
}

bool connect_to_agent(void) {
  char *folder = state_folder();
  if (folder == NULL) return false;
  struct sha256 hash = begin_sha256();
  char digest[DIGEST_HEX_BYTES];
  add_to_sha256(&hash, folder, strlen(folder));
  end_sha256_in_hex(&hash, digest);
  wchar_t *name = wide(text("\\\\.\\pipe\\hybridgrid-%.*s", NAME_DIGITS, digest));
  const DWORD flags = FILE_FLAG_OVERLAPPED | SECURITY_SQOS_PRESENT | SECURITY_IDENTIFICATION;
  do { /* All pipe instances may be busy for a moment. */
    agent = CreateFileW(name, GENERIC_READ | GENERIC_WRITE, 0, NULL, OPEN_EXISTING, flags, NULL);
  } while (agent == INVALID_HANDLE_VALUE && GetLastError() == ERROR_PIPE_BUSY && WaitNamedPipeW(name, LAUNCHER_SILENCE_MS));
  if (agent == INVALID_HANDLE_VALUE) return false;
  reading.hEvent = CreateEventW(NULL, TRUE, FALSE, NULL);
  writing.hEvent = CreateEventW(NULL, TRUE, FALSE, NULL);
  if (is_own_pipe(agent)) return true;
  disconnect_agent();
  return false;
}

/* The environment in UTF-8. Clears the flag if a variable is not valid Unicode. */
static char **environment(bool *is_valid) {
  wchar_t *block = GetEnvironmentStringsW();
  size_t count = 0;
  for (const wchar_t *at = block; *at != L'\0'; at += wcslen(at) + 1) count++;
  char **variables = reallocate(NULL, (count + 1) * sizeof *variables);
  count = 0;
  for (const wchar_t *at = block; *at != L'\0'; at += wcslen(at) + 1) {
    if (*at != L'=') variables[count++] = narrow(at, is_valid); /* Skips cmd.exe's per-drive directories. */
  }
  variables[count] = NULL;
  FreeEnvironmentStringsW(block);
  return variables;
}

bool send_hello(const struct call *call) {
  wchar_t cwd[32768];
  DWORD mode, length = GetCurrentDirectoryW(32768, cwd);
  bool is_valid = length > 0 && length < 32768;
  bool is_terminal = GetConsoleMode(GetStdHandle(STD_ERROR_HANDLE), &mode);
  record_drives();
  char **variables = environment(&is_valid);
  struct bytes frame = {0};
  begin_frame(&frame, HELLO);
  put_u32(&frame, LAUNCHER_PROTOCOL_VERSION);
  put_u8(&frame, (uint8_t)((is_terminal ? STDERR_IS_TERMINAL : 0) | (call->announces_place ? ANNOUNCES_PLACE : 0)));
  put_u32(&frame, 0); /* Windows has no umask and only one file view. */
  put_string(&frame, "");
  put_string(&frame, narrow(cwd, &is_valid));
  put_string(&frame, call->tool);
  put_string(&frame, call->compiler);
  put_list(&frame, call->args);
  put_list(&frame, variables);
  put_utc_offset(&frame);
  return is_valid && send_frame(&frame);
}

bool send_to_agent(const struct bytes *frame) {
  if (agent == INVALID_HANDLE_VALUE || frame->length > FRAME_HEAD_BYTES + LAUNCHER_FRAME_MAX_BYTES) return false;
  for (size_t at = 0; at < frame->length;) {
    DWORD sent = 0;
    if (!WriteFile(agent, frame->at + at, (DWORD)(frame->length - at), NULL, &writing) && GetLastError() != ERROR_IO_PENDING)
      return false;
    if (WaitForSingleObject(writing.hEvent, LAUNCHER_SILENCE_MS) != WAIT_OBJECT_0) return false;
    if (!GetOverlappedResult(agent, &writing, &sent, FALSE) || sent == 0) return false;
    at += sent;
  }
  return true;
}

bool is_agent_connected(void) { return agent != INVALID_HANDLE_VALUE; }

HANDLE agent_read_event(void) {
  if (is_reading) return reading.hEvent;
  size_t room;
  unsigned char *at = receive_buffer(&room);
  is_reading = true;
  if (!ReadFile(agent, at, (DWORD)room, NULL, &reading) && GetLastError() != ERROR_IO_PENDING) {
    is_lost = true;
    SetEvent(reading.hEvent);
  }
  return reading.hEvent;
}

bool receive_from_agent(void) {
  DWORD received = 0;
  is_reading = false;
  if (is_lost || !GetOverlappedResult(agent, &reading, &received, TRUE) || received == 0) return false;
  note_received(received);
  return true;
}

void disconnect_agent(void) {
  if (agent != INVALID_HANDLE_VALUE) CloseHandle(agent);
  agent = INVALID_HANDLE_VALUE;
}
