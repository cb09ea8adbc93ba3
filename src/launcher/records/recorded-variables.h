/* Compares the streams and variables of a call record with ours. Spec: src/repeats/call-environments.ts. */
#pragma once

#include "../constants.h"
#include "../wire.h"

enum record_failure compare_variables(struct fields variables);
