/* Splits the bytes received from the agent into frames. */
#pragma once

#include "platform.h"
#include "wire.h"

/* Returns the buffer for the next read and stores its size in `count`. Invalidates frames returned earlier. */
unsigned char *receive_buffer(size_t *count);
void note_received(size_t count);
/* Drops what is left of a lost connection. */
void discard_received(void);

/* Returns the next complete frame as its type and fields. They are valid until the next call of `receive_buffer`. */
enum frame_status { FRAME_READY, FRAME_INCOMPLETE, FRAME_INVALID };
enum frame_status next_frame(uint8_t *type, struct fields *fields);
