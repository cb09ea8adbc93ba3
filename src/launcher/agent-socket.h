/* The launcher's connection to the agent. */
#ifndef HG_AGENT_SOCKET_H
#define HG_AGENT_SOCKET_H

#include "call.h"
#include "platform.h"
#include "wire.h"

/* Connects to this user's agent. Returns false if none is listening. */
bool connect_to_agent(void);

/* The descriptor to poll for messages from the agent. */
int agent_fd(void);

/* These return false once the connection is lost. */
bool send_hello(const struct call *call);
bool send_build(const struct call *call);
bool send_frame(const struct bytes *frame);
bool receive_from_agent(void);

/* Keeps the socket open across exec, so that the agent sees when the new program exits. */
void keep_agent_open(void);
void disconnect_agent(void);

#ifndef _WIN32
/* Takes an inherited socket for the connection. */
void use_as_agent(int fd);

/* Not every system declares this in a header. */
extern char **environ;
#endif

#endif
