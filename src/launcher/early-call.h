/* Serves a call of a build that no node knows of yet. Overview: docs/development/build-start.md */
#pragma once

#include "call.h"

/* Exits if the call needs no node. Otherwise it returns when the node knows the build, or is not coming. */
void serve_early_call(const struct call *call);
