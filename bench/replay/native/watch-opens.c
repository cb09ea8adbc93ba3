/* Prints `ready`, and then `open NAME` or `close NAME` for the files of a directory. A killed process closes its files too. */
#include <stdio.h>
#include <sys/inotify.h>
#include <unistd.h>

int main(int argc, char **argv) {
  int watch = inotify_init();
  if (argc != 2 || inotify_add_watch(watch, argv[1], IN_OPEN | IN_CLOSE_NOWRITE) < 0) return perror("inotify"), 1;
  puts("ready");
  _Alignas(struct inotify_event) char events[65536];
  for (ssize_t bytes; fflush(stdout) == 0 && (bytes = read(watch, events, sizeof events)) > 0;) {
    for (char *at = events; at < events + bytes;) {
      const struct inotify_event *event = (void *)at;
      if (event->len > 0) printf("%s %s\n", event->mask & IN_OPEN ? "open" : "close", event->name);
      at += sizeof *event + event->len;
    }
  }
  return 1;
}
