/* The launcher's main loop: executes the agent's commands until the call ends or the connection is lost. */
#ifndef HG_SESSION_H
#define HG_SESSION_H

#include "call.h"

/* The agent has hung up without a word, or has told this launcher to try its records again. */
enum session_end { REFUSED, SENT_BACK };

/* On Windows it never returns. */
enum session_end serve_agent(const struct call *call);

#endif
