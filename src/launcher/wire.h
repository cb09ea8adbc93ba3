/* Encodes and decodes frames. Spec: src/protocols/launcher-messages.ts; mirrored in src/protocols/launcher-codec.ts. */
#ifndef HG_WIRE_H
#define HG_WIRE_H

#include "platform.h"

#define LAUNCHER_PROTOCOL_VERSION 3

enum { HELLO = 0x01, EXITED = 0x03, OUTPUT = 0x04, FAILED = 0x05, BUILD = 0x06, GAVE_UP = 0x07 };
enum {
  RUN = 0x41,
  EXEC = 0x42,
  WRITE = 0x43,
  DATA = 0x44,
  COMMIT = 0x45,
  TEMPORARY = 0x46,
  PRINT = 0x47,
  EXIT = 0x48,
  KILL = 0x49,
  KEEPALIVE = 0x4a,
  COPY = 0x4c,
  COMPARE = 0x4d,
  SHOW = 0x4e,
  FLUSH = 0x4f
};
enum { STDERR_IS_TERMINAL = 1, ANNOUNCES_PLACE = 2, JOBSERVER_IS_CLOSED = 4, STREAMS_ARE_SEPARATE = 8, STDOUT_IS_TERMINAL = 16 };
enum { HAS_SCREEN = 1 };
enum operation { FAILED_RUN = 1, FAILED_WRITE = 2, FAILED_COMMIT = 3 };
#define NO_RUN UINT32_MAX

/* A growable buffer. Initialize it with zeroes. */
struct bytes {
  unsigned char *at;
  size_t length, capacity;
};

/* Makes room for `more` bytes; returns where they go. */
unsigned char *make_room(struct bytes *bytes, size_t more);
void put(struct bytes *bytes, const void *from, size_t count);

/* The size of a frame's length prefix. */
enum { FRAME_HEAD_BYTES = 4 };

/* To build a frame, call `begin_frame`, put the fields, then call `end_frame`. */
void begin_frame(struct bytes *frame, uint8_t type);
void put_u8(struct bytes *frame, uint8_t value);
void put_u32(struct bytes *frame, uint32_t value);
void put_u64(struct bytes *frame, uint64_t value);
void put_string(struct bytes *frame, const char *value);
void put_list(struct bytes *frame, char *const *values);
/* Like `put_list`, but appends a second list. */
void put_list_and(struct bytes *frame, char *const *values, char *const *more);
void end_frame(struct bytes *frame);

/* A reader over a received frame. Any decoding error sets `bad`; check it before using the values. */
struct fields {
  const unsigned char *at, *end;
  bool bad;
};

uint8_t take_u8(struct fields *fields);
uint32_t take_u32(struct fields *fields);
uint64_t take_u64(struct fields *fields);
/* Returns a copy, never NULL. */
char *take_string(struct fields *fields);
/* Returns a NULL-terminated copy, never NULL. */
char **take_list(struct fields *fields);
/* Returns the remaining bytes without copying. */
const unsigned char *take_rest(struct fields *fields, size_t *count);
/* Whether all fields were valid and no bytes remain. */
bool well_formed(const struct fields *fields);

#endif
