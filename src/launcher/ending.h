/*
 * The ways a launcher exits or execs. None leaves a child process, a temporary file or a partial output behind.
 *
 * The launcher becomes the real compiler, with its original arguments and environment, if it loses the agent, if its
 * stdout or stderr is closed, or if the call is not UTF-8. Only a child that already has its streams, such as a link, is
 * left to finish, and its end is the end of the call. As in a shell, 126 means that the compiler cannot be run, and 127
 * that it does not exist. Signals that were ignored at the launcher's start stay ignored, also in its children.
 */
#pragma once

#include "fallback.h"
#include "call.h"
#include "platform.h"

/* Must be called before the other functions. */
void prepare_ending(const struct call *call);

/* Execs the real compiler, or fails if `--no-fallback` is set. */
_Noreturn void compile_locally(enum fallback_reason why);

/* Execs the real compiler silently, for example when this launcher is a descendant of another. */
_Noreturn void exec_compiler(void);

/* Sets the recursion guard for every program started from now on. */
void set_recursion_guard(void);
/* For a launcher that was started without one. */
void remove_recursion_guard(void);

/* Execs a program, leaving the agent's socket open if `keeps_agent`. Returns an errno on failure. */
int exec_program(const char *program, char *const *argv, bool keeps_agent);

_Noreturn void exit_with_code(int code);

/* Exits as a child did: with its exit code or by its signal. */
_Noreturn void exit_with_status(int wait_status);

/* Sets the command that runs in place of the compiler if the agent is lost. */
void replace_fallback(char **argv);
