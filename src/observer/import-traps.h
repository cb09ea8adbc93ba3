/*
 * Shows whether a macro uses an import whose effects no system call reveals, such as the clock or `environ`. The macro
 * gets an inaccessible address in place of the import's. At the fault, the tracer logs the use and substitutes the real one.
 */
#pragma once

#include <stdint.h>

#include "../launcher/constants.h"

/* A trap's description lies this far behind its address. It is a multiple of every page size. */
enum { TRAP_AREA_BYTES = 64 * 1024 };

struct trap {
  uintptr_t inverted_address; /* Tells a trap from any other fault. */
  uintptr_t real, name;
  uintptr_t slot; /* Where to restore the real address after the first use; 0 if every use counts. */
};
