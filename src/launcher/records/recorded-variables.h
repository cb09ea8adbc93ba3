/* Compares the variables of a call record with the environment. Spec: src/repeats/recorded-variables.ts. */
#ifndef HG_RECORDED_VARIABLES_H
#define HG_RECORDED_VARIABLES_H

#include "../wire.h"

bool variables_are_as_recorded(struct fields variables);

#endif
