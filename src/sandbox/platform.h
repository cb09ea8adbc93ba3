/* Included first by every file: enables the Linux extensions to C11. */
#ifndef HYBRIDGRID_PLATFORM_H
#define HYBRIDGRID_PLATFORM_H

#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif

#include <stddef.h>
#include <stdint.h>

#endif
