/* What binds this process and its children. A guess runs on this machine only under the constraints of the build's calls. */
#pragma once

#include "wire.h"

/* Adds them to the facts of a hello. */
void put_constraints(struct bytes *hello);
