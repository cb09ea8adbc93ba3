/* Sends the supervisor's reports, and what compiles have printed, to the node. */
#pragma once

#include "../launcher/platform.h"

#include <sys/types.h>

#include "messages.h"

/* The limit on each of a compile's output streams. */
extern off_t printed_max;

int write_all(int file, const void *bytes, size_t count);

void send_report(struct report_frame report);

void report_failure(uint32_t report, uint32_t number, struct failure failure);

/* A memory file that rejects writes beyond the output limit. Its offset is the number of bytes written. */
int bounded_file(void);

uint32_t printed_bytes(int file);

void send_output(int file, uint32_t bytes);
