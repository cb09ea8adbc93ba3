/* The time zone in which a compiler would expand `__DATE__` and `__TIME__`. */
#pragma once

#include "wire.h"

/* How many seconds local time is ahead of UTC, as cached commands store it. NULL if that is not known. */
char *utc_offset_entry(void);

/* Adds the same to the facts of a hello. */
void put_utc_offset(struct bytes *hello);
