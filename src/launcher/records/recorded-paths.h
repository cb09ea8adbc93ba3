/* Compares the paths of a call record with the file system. Spec: src/repeats/recorded-paths.ts. */
#ifndef HG_RECORDED_PATHS_H
#define HG_RECORDED_PATHS_H

#include "../wire.h"

bool paths_are_as_recorded(struct fields paths);

#endif
