/* The Windows additions to ../children.h. */
#pragma once

#include "../platform.h"

#include <windows.h>

#include "../constants.h"

/*
 * Call `children_events` before waiting and `serve_children` after. The latter returns false if the connection is lost.
 */
enum { CHILDREN_EVENTS_MAX = 3 * LAUNCHER_CHILDREN_MAX };
DWORD children_events(HANDLE *events);
bool serve_children(void);
