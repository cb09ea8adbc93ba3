/* What follow.c and the launcher agree on. */
#ifndef HG_FOLLOW_H
#define HG_FOLLOW_H

#include "../constants.h"

/* `launcher --followed COMPILER ARGS…` runs instead of a compiler that a wrapper starts. */
#define FOLLOWED_OPTION "--followed"

#endif
