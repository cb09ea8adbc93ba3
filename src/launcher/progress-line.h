/* Shows the build's progress in the last row of the terminal. Mirrors src/cli/build/progress-line.ts. */
#pragma once

#include "platform.h"

/* Replaces the progress line with this text. */
void show_progress(const unsigned char *text, size_t count);

/* Erases the progress line and restores the scrolling region. */
void end_progress(void);
