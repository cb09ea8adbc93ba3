/* Makes untrusted text safe to print in a terminal. */
#pragma once

#include "platform.h"

/* Room for an error message that includes a long path. */
enum { MESSAGE_BYTES = 8192 };

/*
 * Escapes the characters that a terminal would interpret, like `printable` in src/base/data/printable.ts. Allocates nothing:
 * the result is truncated to MESSAGE_BYTES and overwritten by the next call.
 */
const char *printable(const char *string);
