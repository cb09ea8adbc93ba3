/* Buffers output until no fallback compile can follow, so that diagnostics are never printed twice. */
#pragma once

#include "platform.h"

/* Buffers output for descriptor `stream`, 1 or 2. Returns false if the buffer is full. */
bool buffer_print(int stream, const unsigned char *bytes, size_t count);
void discard_prints(void);

/* Prints the buffered output in order. Like a compiler, it ignores errors on stderr. If stdout fails, it says so and returns false. */
bool flush_prints(void);
