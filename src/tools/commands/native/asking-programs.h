/* The programs that exist to ask about the machine or the time. Their answers count even if two runs have agreed without. */
#ifndef HG_ASKING_PROGRAMS_H
#define HG_ASKING_PROGRAMS_H

#include "threads.h"

/* Call this when a thread has started a program. */
void note_question(const struct thread *thread);

/* Whether the program that a thread has just started asks once whether standard input is a terminal, and ignores the answer. */
bool ignores_stdin_query(const struct thread *thread, const char *program);

#endif
