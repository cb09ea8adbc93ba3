/* Compares the streams and variables of a call record with ours. Spec: src/repeats/call-environments.ts. */
#ifndef HG_RECORDED_VARIABLES_H
#define HG_RECORDED_VARIABLES_H

#include "../constants.h"
#include "../wire.h"

enum record_failure compare_variables(struct fields variables);

#endif
