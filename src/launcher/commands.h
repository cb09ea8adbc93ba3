/* Executes the agent's commands. */
#pragma once

#include "children.h"
#include "constants.h"
#include "platform.h"
#include "wire.h"

/* Executes all commands received so far. Returns false on a protocol error. */
bool handle_commands(void);

/*
 * Handles a lost, silent or misbehaving agent. If the final step has started, its result stands; otherwise compiles
 * locally.
 */
_Noreturn void handle_agent_loss(void);

/*
 * Waits for a local slot, and returns if the agent is heard from first, so that the call goes on where it was. Otherwise
 * it tells the agent that it gave up, and treats it as lost.
 */
void handle_agent_silence(char *const *args);

/* Carries out recorded commands that write and print. Nothing is committed or shown yet. Returns false on any error. */
bool repeat_commands(struct fields commands);

/* Reads the fields that every RUN frame has. */
struct run take_run(struct fields *fields);

/* Tells the agent that a command has failed. Returns false if the connection is lost. */
bool send_failure(enum operation operation, int error, uint32_t run);

/* Whether the agent has just told this launcher to try its records again. */
bool is_sent_back(void);
