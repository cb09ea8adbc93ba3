/* Repeats a cache hit from the record that the node has left of it. Overview: docs/development/call-records.md */
#ifndef HG_CALL_RECORD_H
#define HG_CALL_RECORD_H

#include "../call.h"

/* What a record says about its call, even if it no longer holds. */
struct last_run {
  /* False if records cannot be used at all. */
  bool has_state;
  bool is_compile;
  /* 0 if it is unknown. */
  double cost_ms;
  /* Its list of outputs in JSON, and whatever follows that. */
  const char *outputs;
};

/* Exits if the call has a record that still holds. Otherwise nothing is written or printed, and the hello asks for a record. */
struct last_run repeat_call(const struct call *call);

#endif
