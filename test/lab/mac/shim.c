/* Like Apple's /usr/bin/cc: selects the SDK, adds /usr/local/include, and becomes the clang in TOOLS. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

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
  if (getenv("SDKROOT") == NULL) {
    setenv("SDKROOT", TOOLS "/SDKs/MacOSX.sdk", 1);
    setenv("CPATH", "/usr/local/include", 0);
  }
  execv(command[0], command);
  return 127;
}
