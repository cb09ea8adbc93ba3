// Usage: start HOW PROGRAM [ARGUMENT]...
// Records its own run in the file RUNS, and starts the program with the function that HOW names.
#define _GNU_SOURCE
#include <fcntl.h>
#include <pthread.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum { NOT_FOUND = 127, SMALL_STACK_BYTES = 32 * 1024 };

static const char *path_of(const char *name) {
  static char path[4096];
  if (strchr(name, '/')) return name;
  for (char *entry = strtok(strdup(getenv("PATH")), ":"); entry; entry = strtok(NULL, ":")) {
    snprintf(path, sizeof path, "%s/%s", entry, name);
    if (access(path, X_OK) == 0) return path;
  }
  return name;
}

// _exit skips LeakSanitizer, which fails under a tracer.
static _Noreturn void exit_like(pid_t child) {
  int status;
  if (waitpid(child, &status, 0) != child) _exit(NOT_FOUND);
  _exit(WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
}

static void *spawn(void *command) {
  char **argv = command;
  pid_t child;
  if (posix_spawnp(&child, argv[0], NULL, NULL, argv, environ) != 0) _exit(NOT_FOUND);
  exit_like(child);
}

static void spawn_from_small_thread(char **argv) {
  pthread_attr_t attributes;
  pthread_t thread;
  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, SMALL_STACK_BYTES);
  if (pthread_create(&thread, &attributes, spawn, argv) == 0) pthread_join(thread, NULL);
}

static void vfork_and_execve(char **argv) {
  const char *path = path_of(argv[0]);
  pid_t child = vfork();
  if (child != 0) exit_like(child);
  execve(path, argv, environ);
  _exit(NOT_FOUND);
}

// Like a build tool that reaps all its children, it would wait for any that we add.
static void fork_and_wait_for_all(char **argv) {
  pid_t child = fork();
  if (child == 0) {
    execvp(argv[0], argv);
    _exit(NOT_FOUND);
  }
  int status, code = NOT_FOUND;
  for (pid_t ended; (ended = wait(&status)) > 0;)
    if (ended == child && WIFEXITED(status)) code = WEXITSTATUS(status);
  _exit(code);
}

int main(int argc, char **argv) {
  if (argc < 3) _exit(2);
  const char *how = argv[1];
  char **command = argv + 2;
  int runs = open(RUNS, O_WRONLY | O_APPEND);
  dprintf(runs, "%s %s\n", strrchr(argv[0], '/') + 1, how);
  close(runs);
  if (strcmp(how, "execvp") == 0) execvp(command[0], command);
  if (strcmp(how, "execv") == 0) execv(path_of(command[0]), command);
  if (strcmp(how, "spawn") == 0) spawn(command);
  if (strcmp(how, "vfork") == 0) vfork_and_execve(command);
  if (strcmp(how, "fork") == 0) fork_and_wait_for_all(command);
  if (strcmp(how, "thread") == 0) spawn_from_small_thread(command);
  perror(command[0]);
  _exit(NOT_FOUND);
}
