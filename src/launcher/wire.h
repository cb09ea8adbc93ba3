/* Encodes and decodes frames. Spec: src/protocols/launcher-messages.ts. */
#pragma once

#include "constants.h"
#include "platform.h"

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
/* A NUL-terminated string, without copying. Never NULL. */
const char *take_text(struct fields *fields);
/* A reader over a block that begins with its length. */
struct fields take_fields(struct fields *fields);
/* Copies `count` bytes, or zeroes. */
void take_into(struct fields *fields, void *to, size_t count);
/* Returns the remaining bytes without copying. */
const unsigned char *take_rest(struct fields *fields, size_t *count);
/* Whether all fields were valid and no bytes remain. */
bool well_formed(const struct fields *fields);
