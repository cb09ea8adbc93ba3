// An SDK's compiler wrapper: records its run, adds an option and becomes clang, without putting clang into argv[0].
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

int main(int argc, char **argv) {
  int runs = open(RUNS, O_WRONLY | O_APPEND);
  dprintf(runs, "compile-for-board\n");
  close(runs);
  char *all[argc + 2];
  all[0] = ARGV0;
  all[1] = "-Wshadow";
  for (int i = 1; i <= argc; i++) all[i + 1] = argv[i];
  execvp(CLANG, all);
  return 127;
}
