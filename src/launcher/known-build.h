/* Runs builds whose setup the node has cached, without starting Node, which takes longer than a small build. */
#pragma once

#include "platform.h"

/* Runs the build and exits with its status. Returns without side effects if the build must go through Node. */
void run_known_build(char **args);
