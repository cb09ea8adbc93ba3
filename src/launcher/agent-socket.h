/* The launcher's connection to the agent. */
#pragma once

#include "call.h"
#include "platform.h"
#include "wire.h"

#include <stdlib.h>

/* Connects to this user's agent. Returns false if none is listening. */
bool connect_to_agent(void);

/* The descriptor to poll for messages from the agent. */
int agent_fd(void);

/* These return false once the connection is lost. */
bool send_hello(const struct call *call);
bool send_build(const struct call *call);
bool send_to_agent(const struct bytes *frame);
bool receive_from_agent(void);

/* Ends a frame, sends it and empties it. */
static inline bool send_frame(struct bytes *frame) {
  end_frame(frame);
  bool sent = send_to_agent(frame);
  free(frame->at);
  *frame = (struct bytes){0};
  return sent;
}

/* Keeps the socket open across exec, so that the agent sees when the new program exits. */
void keep_agent_open(void);
void disconnect_agent(void);

#ifndef _WIN32
#include <sys/types.h>

/* Tries each directory that may hold this user's agent, until `is_in` accepts one. */
bool find_agent(bool (*is_in)(const char *folder));

uid_t user_id(void);

#define WIDTH_VARIABLE "HG_TERMINAL_COLUMNS"

/* The width of the terminal on stderr as an environment entry. NULL without a terminal. */
char *terminal_width(void);

/* Identifies our mount namespace and root directory. Mirrors src/base/files/file-view.ts. */
char *file_view(void);

/* Those of the `wanted` flags of a hello that are true of our output streams and of make's jobserver. */
int stream_flags(int wanted);

/* Adds what names a call's record: its command line, directory and umask. */
bool describe_call(struct bytes *description, const struct call *call);

/* The entries of our environment that lead a call to its build and say where its data may go. They hold no secret. */
char **build_variables(void);

/* Makes the frame of a hello that has only those variables. */
bool put_brief_hello(struct bytes *frame, const struct call *call);

/* What a hello says about the call's record. Spec: src/protocols/launcher-messages.ts. */
struct named_record {
  const char *name, *failures, *set;
  uint32_t crc;
  uint8_t flags;
};

void name_record_in_hello(struct named_record named);

/* Receives the next frame other than a keepalive. Returns false if the connection is lost or times out. */
bool await_frame(uint8_t *type, struct fields *fields, int timeout_ms);

/* Takes an inherited socket for the connection. */
void use_as_agent(int fd);

/* Not every system declares this in a header. */
extern char **environ;
#endif

/* Sends one query on a connection of its own. Returns the JSON of the answer, or NULL if there is none. */
const char *ask_agent(const char *query, const char *json);
