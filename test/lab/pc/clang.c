/* A clang.exe for Wine that has clang.sh, at the path SCRIPT, do the work. Like LLVM's release, it ends its messages with CRLF. */
#include <fcntl.h>
#include <io.h>
#include <stdio.h>
#include <stdlib.h>
#include <windows.h>

/* A node runs only programs that contain such a string. */
__declspec(dllexport) const char marker[] = "Clang Integrated Assembler";

static char *narrow(const wchar_t *text) {
  int size = WideCharToMultiByte(CP_UTF8, 0, text, -1, NULL, 0, NULL, NULL);
  char *bytes = malloc(size);
  WideCharToMultiByte(CP_UTF8, 0, text, -1, bytes, size, NULL, NULL);
  return bytes;
}

static void copy(FILE *from, FILE *to) {
  static char block[65536];
  for (size_t count; (count = fread(block, 1, sizeof block, from)) > 0;) fwrite(block, 1, count, to);
  fclose(from);
  fclose(to);
}

int wmain(int argc, wchar_t **argv) {
  LONG(WINAPI * spawn)(char **, int) = (void *)GetProcAddress(GetModuleHandleA("ntdll"), "__wine_unix_spawnvp");
  char *(*unix_name)(const wchar_t *) = (void *)GetProcAddress(GetModuleHandleA("kernel32"), "wine_get_unix_file_name");
  wchar_t self[MAX_PATH], cwd[MAX_PATH], streams[3][MAX_PATH], *include = _wgetenv(L"INCLUDE");
  GetModuleFileNameW(NULL, self, MAX_PATH);
  GetLongPathNameW(self, self, MAX_PATH);
  GetCurrentDirectoryW(MAX_PATH, cwd);
  char **command = calloc(argc + 8, sizeof *command), **next = command;
  *next++ = SCRIPT;
  *next++ = narrow(self);
  *next++ = unix_name(cwd);
  *next++ = include == NULL ? "" : narrow(include);
  /* A Linux program cannot use Wine's pipes. */
  for (int at = 0; at < 3; at++) {
    GetTempFileNameW(L"C:\\windows\\temp", L"std", 0, streams[at]);
    *next++ = unix_name(streams[at]);
  }
  _setmode(0, _O_BINARY);
  for (int at = 1; at < argc; at++) {
    *next++ = narrow(argv[at]);
    if (wcscmp(argv[at], L"-E") == 0 || wcscmp(argv[at], L"-c") == 0) _setmode(1, _O_BINARY);
    if (wcscmp(argv[at], L"-") == 0 && wcscmp(argv[at - 1], L"-o") != 0) copy(stdin, _wfopen(streams[0], L"wb"));
  }
  int code = spawn(command, TRUE);
  copy(_wfopen(streams[1], L"rb"), stdout);
  copy(_wfopen(streams[2], L"rb"), stderr);
  for (int at = 0; at < 3; at++) DeleteFileW(streams[at]);
  return code;
}
