/* Fatal errors. */
#pragma once

#include "constants.h"
#include "platform.h"

/* Prints an error and an optional hint, then exits with `code`. */
_Noreturn void fatal(int code, const char *hint, const char *format, ...) __attribute__((format(printf, 3, 4)));
