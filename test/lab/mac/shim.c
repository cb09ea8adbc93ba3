/*
 * Like Apple's /usr/bin/cc: selects the SDK, and becomes the clang in TOOLS. It adds /usr/local/include only if the user
 * has named no SDK, as CMake's manual says under CMAKE_OSX_SYSROOT.
 */
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static bool names_sdk(char **argv) {
  while (*++argv != NULL) {
    if (strncmp(*argv, "-isysroot", strlen("-isysroot")) == 0) return true;
  }
  return getenv("SDKROOT") != NULL;
}

int main(int argc, char **argv) {
  const char *name = strrchr(argv[0], '/') == NULL ? argv[0] : strrchr(argv[0], '/');
  char **command = calloc(argc + 6, sizeof *command), **next = command;
  *next++ = strstr(name, "++") == NULL ? TOOLS "/usr/bin/clang" : TOOLS "/usr/bin/clang++";
  /* Apple's clang has its target and its linker built in. */
  *next++ = "--target=arm64-apple-macos15";
  *next++ = "--start-no-unused-arguments";
  *next++ = "-fuse-ld=lld";
  *next++ = "--end-no-unused-arguments";
  memcpy(next, argv + 1, argc * sizeof *argv);
  if (!names_sdk(argv)) setenv("CPATH", "/usr/local/include", 0);
  setenv("SDKROOT", TOOLS "/SDKs/MacOSX.sdk", 0);
  execv(command[0], command);
  return 127;
}
