/* The Windows additions to ../agent-socket.h. */
#pragma once

#include "../platform.h"

#include <windows.h>

/*
 * Starts a read if none is pending. The event is set when data arrives or the pipe breaks; then call
 * `receive_from_agent`.
 */
HANDLE agent_read_event(void);

bool is_agent_connected(void);

/* The agent can make us write files, and anyone can create a pipe with its name, so it must run as our user. */
bool is_own_pipe(HANDLE pipe);
