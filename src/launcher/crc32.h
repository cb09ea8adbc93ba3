/* The CRC-32 of zlib and gzip. */
#pragma once

#include "platform.h"

/* Extends the checksum `crc` with more bytes. Start with 0. */
uint32_t crc32_of(uint32_t crc, const unsigned char *bytes, size_t count);
