/*
 * Listens at the agent's address as a process whose user cannot be found out, because Wine has only one user: it creates
 * the pipes, leaves them to a child, and exits. The child appends "." for each client, and all that it sends, to a file.
 */
#include <stdio.h>
#include <stdlib.h>
#include <windows.h>

enum { PIPES = 32 };

static DWORD WINAPI record(void *pipe) {
  char bytes[4096];
  ConnectNamedPipe(pipe, NULL);
  FILE *file = fopen("received", "ab");
  fputc('.', file);
  for (DWORD count; fflush(file) == 0 && ReadFile(pipe, bytes, sizeof bytes, &count, NULL);) fwrite(bytes, 1, count, file);
  return 0;
}

int main(int count, char **args) {
  if (count > 2) {
    for (int at = 1; at < count; at++) CreateThread(NULL, 0, record, (HANDLE)(INT_PTR)atoi(args[at]), 0, NULL);
    Sleep(INFINITE);
  }
  SECURITY_ATTRIBUTES inherited = {.nLength = sizeof inherited, .bInheritHandle = TRUE};
  char line[1024], *end = line + sprintf(line, "foreign-pipe.exe");
  for (int made = 0; made < PIPES; made++) {
    HANDLE pipe = CreateNamedPipeA(args[1], PIPE_ACCESS_DUPLEX, 0, PIPES, 4096, 4096, 0, &inherited);
    end += sprintf(end, " %d", (int)(INT_PTR)pipe);
  }
  STARTUPINFOA startup = {.cb = sizeof startup};
  PROCESS_INFORMATION child;
  return !CreateProcessA(NULL, line, NULL, NULL, TRUE, DETACHED_PROCESS, NULL, NULL, &startup, &child);
}
