/* The system calls that name a file. */
#pragma once

#include "paths.h"
#include "threads.h"

void before_path_call(struct thread *thread);

/* Call this only if the call has succeeded. */
void after_path_call(struct thread *thread);

/* Notes the files of the program that a thread has just started. Returns whether that is a launcher. */
bool note_program(struct thread *thread);

/* Whether all programs have used glibc, which looks for a time zone's file when a calendar function is first called. */
bool shows_calendar_use(void);

/* Whether the command has given a file this time, or has renamed an older file that has it. */
bool is_chosen_time(struct timespec time);

/* The entry of a path that may be relative to a thread's working directory. */
struct entry *resolve_in_cwd(const struct thread *thread, const char *name);
