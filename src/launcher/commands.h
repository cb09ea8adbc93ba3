/* Executes the agent's commands. */
#ifndef HG_COMMANDS_H
#define HG_COMMANDS_H

#include "platform.h"

/* Executes all commands received so far. Returns false on a protocol error. */
bool handle_commands(void);

/*
 * Handles a lost, silent or misbehaving agent. If the final step has started, its result stands; otherwise compiles
 * locally.
 */
_Noreturn void handle_agent_loss(void);

/* Leaves a message by which a silent agent can count the call later, and then handles it as lost. */
_Noreturn void handle_agent_silence(void);

#endif
