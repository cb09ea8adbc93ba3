/* Output files: written under temporary names and renamed once complete. */
#pragma once

#include "platform.h"

/* The functions below return 0 or an errno. After an error, call `drop_files`. */
/* `mode` applies to a new file, less the umask. It may have KEEPS_RIGHTS or KEEPS_RIGHTS_IF_EMPTY. */
int begin_file(const char *path, uint32_t mode, uint64_t size);
int add_to_file(const unsigned char *bytes, size_t count);
/* Fills the current file from `from`, which must have exactly the remaining size and this CRC-32. */
int copy_to_file(const char *from, uint32_t crc);
int commit_files(void);

bool has_room_for_file(void);

/* How many bytes of the current file remain to be written. */
uint64_t file_bytes_remaining(void);

/* Removes all uncommitted files. */
void drop_files(void);

/* Registers a file for removal when the launcher exits. Returns false if there are too many. */
bool add_temporary(char *path);
void remove_temporaries(void);
