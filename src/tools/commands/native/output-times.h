/* make compares the times of files and directories, so a hit gives them in the order that the run has left. */
#ifndef HG_OUTPUT_TIMES_H
#define HG_OUTPUT_TIMES_H

#include "effects.h"

void set_output_times(const struct effect *effects, size_t count);

#endif
