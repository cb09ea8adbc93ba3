/* Repeats a cache hit from the record that the node has left of it. Overview: docs/development/call-records.md */
#pragma once

#include "../call.h"
#include "pack.h"

/* Exits if the call has a record that still holds. Otherwise nothing is written or printed, and the hello asks for a record. */
struct last_run repeat_call(const struct call *call);

/* The same, after the node has prepared the call's option set. */
void repeat_call_again(const struct call *call);
