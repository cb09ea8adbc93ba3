#include "programs.h"

#include <errno.h>
#include <stdlib.h>

#include "wide.h"

static int errno_of(DWORD error) {
  if (error == ERROR_FILE_NOT_FOUND || error == ERROR_PATH_NOT_FOUND) return ENOENT;
  return error == ERROR_ACCESS_DENIED ? EACCES : error == ERROR_BAD_EXE_FORMAT ? ENOEXEC : EIO;
}

/* Sets whether the job's processes are killed when its last handle closes. */
static void set_kill_on_close(HANDLE job, bool ends_with_us) {
  JOBOBJECT_EXTENDED_LIMIT_INFORMATION limits = {0};
  if (ends_with_us) limits.BasicLimitInformation.LimitFlags = JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE;
  SetInformationJobObject(job, JobObjectExtendedLimitInformation, &limits, sizeof limits);
}

int start_program(const char *path, wchar_t *line, const HANDLE *streams, wchar_t *variables, struct program *program) {
  STARTUPINFOW ours = {.cb = sizeof ours}, start = {.cb = sizeof start};
  GetStartupInfoW(&ours);
  if (streams == NULL) { /* The C runtime passes its descriptors in these reserved fields. */
    start.cbReserved2 = ours.cbReserved2;
    start.lpReserved2 = ours.lpReserved2;
  }
  start.dwFlags = STARTF_USESTDHANDLES;
  start.hStdInput = streams == NULL ? GetStdHandle(STD_INPUT_HANDLE) : streams[0];
  start.hStdOutput = streams == NULL ? GetStdHandle(STD_OUTPUT_HANDLE) : streams[1];
  start.hStdError = streams == NULL ? GetStdHandle(STD_ERROR_HANDLE) : streams[2];
  PROCESS_INFORMATION made;
  wchar_t *program_path = wide(path);
  BOOL is_made = CreateProcessW(program_path, line, NULL, NULL, TRUE, CREATE_SUSPENDED | CREATE_UNICODE_ENVIRONMENT, variables,
                                NULL, &start, &made);
  int error = is_made ? 0 : errno_of(GetLastError());
  free(program_path);
  if (!is_made) return error;
  program->process = made.hProcess;
  program->job = CreateJobObjectW(NULL, NULL);
  set_kill_on_close(program->job, true);
  AssignProcessToJobObject(program->job, made.hProcess); /* On failure, the program may outlive us. */
  ResumeThread(made.hThread);
  CloseHandle(made.hThread);
  return 0;
}

void kill_program(const struct program *program) {
  if (!TerminateJobObject(program->job, 1)) TerminateProcess(program->process, 1);
  TerminateProcess(program->process, 1); /* It may not be in the job. */
  WaitForSingleObject(program->process, INFINITE);
}

void release_program(const struct program *program) {
  set_kill_on_close(program->job, false);
  CloseHandle(program->job);
  CloseHandle(program->process);
}

int exec_command_line(const char *program, wchar_t *line) {
  struct program started;
  DWORD code = 1;
  int error = start_program(program, line, NULL, NULL, &started);
  if (error != 0) return error;
  WaitForSingleObject(started.process, INFINITE);
  GetExitCodeProcess(started.process, &code);
  release_program(&started);
  ExitProcess(code);
}
