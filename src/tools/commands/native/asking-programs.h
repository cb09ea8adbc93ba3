/* The programs that exist to ask about the machine or the time. Their answers count even if two runs have agreed without. */
#ifndef HG_ASKING_PROGRAMS_H
#define HG_ASKING_PROGRAMS_H

#include "threads.h"

/* Call this when a thread has started a program. */
void note_question(const struct thread *thread);

#endif
