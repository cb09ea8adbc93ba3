/* Compares the paths of a call record with the file system. Spec: src/repeats/recorded-paths.ts. */
#pragma once

#include "../constants.h"
#include "../wire.h"

enum record_failure compare_paths(struct fields paths);
