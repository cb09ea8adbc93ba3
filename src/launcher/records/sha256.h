/* SHA-256, as FIPS 180-4 defines it. */
#pragma once

#include "../platform.h"

enum { DIGEST_BYTES = 32, DIGEST_HEX_BYTES = 2 * DIGEST_BYTES + 1 };

struct sha256 {
  uint32_t state[8];
  unsigned char block[64];
  uint64_t length;
};

struct sha256 begin_sha256(void);
void add_to_sha256(struct sha256 *hash, const void *bytes, size_t count);
/* Adds a text with its final NUL. */
void add_text(struct sha256 *hash, const char *text);
void end_sha256(struct sha256 *hash, unsigned char digest[DIGEST_BYTES]);
void end_sha256_in_hex(struct sha256 *hash, char hex[DIGEST_HEX_BYTES]);
