/* Limits local compiles to the machine's cores and memory when no node is scheduling them. */
#pragma once

#include "platform.h"

/*
 * Waits for a free slot as long as other compiles make progress. The slot is a file lock, held across exec until the
 * process exits: one byte of `hybridgrid-UID/slots` in TMPDIR or /tmp. If locking is impossible, or no compiler has
 * started for LOCAL_PATIENCE_MS, the compiler runs anyway. Preprocessing, queries and calls that read stdin never wait.
 * Returns false, without a slot, if the agent is still connected and is heard from first.
 */
bool take_local_slot(char *const *args);
