/*
 * Undoes the environment changes made by the shell that runs bin/hgbuild: dash drops bash's exported functions and
 * other invalid names, and every shell sets PWD and the script's variables. On Linux the original stays in /proc until
 * exec.
 */
#pragma once

#include "platform.h"

#define SHELL_CHANGES_OPTION "--shell-changes"

/*
 * Prints the changes that restore the initial environment of process `shell`: NUL-terminated `NAME=value` or `NAME`, in
 * hex.
 */
_Noreturn void print_shell_changes(const char *shell);

/* Applies the changes that the script stored in HG_SHELL_CHANGES, except one that begins with `skipped`, if given. */
void undo_shell_changes(const char *skipped);
