// A gcc plugin with side effects: it records each run, and greets a terminal.
#include <stdio.h>
#include <unistd.h>

int plugin_is_GPL_compatible;

int plugin_init(void *info, void *version) {
  (void)info, (void)version;
  if (isatty(2)) fputs("the plugin is loaded\n", stderr);
  FILE *runs = fopen(RUNS, "a");
  fputs("plugin\n", runs);
  return fclose(runs);
}
