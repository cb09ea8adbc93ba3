/* Watches what a command reads and writes through descriptors. Its streams stay what they are, terminals included. */
#pragma once

#include "paths.h"
#include "threads.h"

/* Call this before the tracer starts. */
void note_inherited_files(void);

/* These end the observation if the descriptor is of a kind that a cached command must not use. */
void before_read(struct thread *thread, int fd);
void before_write(struct thread *thread, int fd);

/* Call it after a successful write. The bytes are in `parts`; without any, they did not come from the thread's memory. */
void after_write(const struct thread *thread, const struct iovec *parts, size_t part_count, size_t written);

/* Notes that a thread asks whether a descriptor is a terminal (`t`), or how wide that is (`w`). */
void note_terminal_query(struct thread *thread, int fd, const char *fact);

/* The file behind a thread's descriptor. Valid until its next call. */
const struct stat *file_of(struct thread *thread, int fd);

/* Whether a file is stdout or stderr. */
bool is_stream(const struct stat *file);

/* Adds what the command has printed to its report. */
void put_prints(struct bytes *json);
