/* Records what drive letters map to. */
#pragma once

/*
 * Stores this session's `subst` and network drives in HG_DRIVES, since they differ between sessions. The node compares
 * it with its own value to see whether paths mean the same. Read in src/tools/cc/trees/trees-on-windows.ts.
 */
void record_drives(void);
