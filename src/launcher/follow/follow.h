/* What follow.c and the launcher agree on. */
#pragma once

#include "../constants.h"

/* `launcher --followed COMPILER ARGS…` runs instead of a compiler that a wrapper starts. */
#define FOLLOWED_OPTION "--followed"
