/* Starts programs that are killed if the launcher is. */
#pragma once

#include "../platform.h"

#include <windows.h>

struct program {
  HANDLE process;
  /* Contains the process and its descendants. */
  HANDLE job;
};

/*
 * Starts a program with the command line `line`. `streams` are its stdin, stdout and stderr, and `variables` is its
 * environment block; either may be NULL to use ours. Returns 0 or an errno.
 */
int start_program(const char *path, wchar_t *line, const HANDLE *streams, wchar_t *variables, struct program *program);

/* Kills the program and its descendants, and waits for it. */
void kill_program(const struct program *program);

/* Closes the handles and lets remaining descendants keep running, as they would without hgbuild. */
void release_program(const struct program *program);

/* Emulates exec: runs a program and exits with its code. Returns an errno if it cannot be started. */
int exec_command_line(const char *program, wchar_t *line);
