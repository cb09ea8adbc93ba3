#include "sha256.h"

#include <string.h>

#ifdef __x86_64__
#include <cpuid.h>
#include <immintrin.h>
#endif

/* The first 32 bits of the fractional parts of the first primes' square roots and cube roots. */
static const uint32_t INITIAL[8] = {
    0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19,
};
static const uint32_t ROUND_CONSTANTS[64] = {
    0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
    0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
    0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
    0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
    0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
    0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
    0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
    0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2,
};

static uint32_t rotated(uint32_t word, int bits) { return word >> bits | word << (32 - bits); }

static void add_block(uint32_t state[8], const unsigned char *block) {
  uint32_t w[64];
  for (int t = 0; t < 16; t++, block += 4)
    w[t] = (uint32_t)block[0] << 24 | (uint32_t)block[1] << 16 | (uint32_t)block[2] << 8 | block[3];
  for (int t = 16; t < 64; t++) {
    uint32_t far = w[t - 15], near = w[t - 2];
    w[t] = w[t - 16] + (rotated(far, 7) ^ rotated(far, 18) ^ far >> 3) + w[t - 7] +
           (rotated(near, 17) ^ rotated(near, 19) ^ near >> 10);
  }
  uint32_t a = state[0], b = state[1], c = state[2], d = state[3], e = state[4], f = state[5], g = state[6], h = state[7];
  for (int t = 0; t < 64; t++) {
    uint32_t first = h + (rotated(e, 6) ^ rotated(e, 11) ^ rotated(e, 25)) + ((e & f) ^ (~e & g)) + ROUND_CONSTANTS[t] + w[t];
    uint32_t second = (rotated(a, 2) ^ rotated(a, 13) ^ rotated(a, 22)) + ((a & b) ^ (a & c) ^ (b & c));
    h = g, g = f, f = e, e = d + first, d = c, c = b, b = a, a = first + second;
  }
  state[0] += a, state[1] += b, state[2] += c, state[3] += d, state[4] += e, state[5] += f, state[6] += g, state[7] += h;
}

#ifdef __x86_64__
/* In a virtual machine, asking the processor takes as long as hashing this much without its help. */
enum { WORTH_ASKING_BYTES = 4096 };

static bool has_sha_instructions(void) {
  static int known = -1;
  unsigned eax, ebx, ecx, edx;
  if (known < 0) known = __get_cpuid_count(7, 0, &eax, &ebx, &ecx, &edx) && (ebx & bit_SHA) != 0;
  return known;
}

/* Each step does four rounds, and extends the message schedule by four words. See Intel's manual for SHA256RNDS2. */
__attribute__((target("sha,ssse3"))) static void add_block_in_hardware(uint32_t state[8], const unsigned char *block) {
  const __m128i big_endian = _mm_set_epi8(12, 13, 14, 15, 8, 9, 10, 11, 4, 5, 6, 7, 0, 1, 2, 3);
  __m128i w[4];
  for (int i = 0; i < 4; i++) w[i] = _mm_shuffle_epi8(_mm_loadu_si128((const void *)(block + 16 * i)), big_endian);
  __m128i abef = _mm_set_epi32((int)state[0], (int)state[1], (int)state[4], (int)state[5]);
  __m128i cdgh = _mm_set_epi32((int)state[2], (int)state[3], (int)state[6], (int)state[7]);
  for (int t = 0; t < 64; t += 4) {
    __m128i sums = _mm_add_epi32(w[0], _mm_loadu_si128((const void *)(ROUND_CONSTANTS + t)));
    cdgh = _mm_sha256rnds2_epu32(cdgh, abef, sums);
    abef = _mm_sha256rnds2_epu32(abef, cdgh, _mm_srli_si128(sums, 8));
    __m128i next = _mm_sha256msg2_epu32(_mm_add_epi32(_mm_sha256msg1_epu32(w[0], w[1]), _mm_alignr_epi8(w[3], w[2], 4)), w[3]);
    w[0] = w[1], w[1] = w[2], w[2] = w[3], w[3] = next;
  }
  uint32_t feba[4], hgdc[4];
  memcpy(feba, &abef, sizeof feba);
  memcpy(hgdc, &cdgh, sizeof hgdc);
  state[0] += feba[3], state[1] += feba[2], state[4] += feba[1], state[5] += feba[0];
  state[2] += hgdc[3], state[3] += hgdc[2], state[6] += hgdc[1], state[7] += hgdc[0];
}
#endif

static void add_next_block(struct sha256 *hash, const unsigned char *block) {
#ifdef __x86_64__
  if (hash->length >= WORTH_ASKING_BYTES && has_sha_instructions()) add_block_in_hardware(hash->state, block);
  else
#endif
    add_block(hash->state, block);
}

struct sha256 begin_sha256(void) {
  struct sha256 hash = {.length = 0};
  memcpy(hash.state, INITIAL, sizeof INITIAL);
  return hash;
}

void add_to_sha256(struct sha256 *hash, const void *bytes, size_t count) {
  for (const unsigned char *at = bytes; count > 0;) {
    size_t held = hash->length % sizeof hash->block, room = sizeof hash->block - held, taken = count < room ? count : room;
    bool is_whole_block = taken == sizeof hash->block;
    if (!is_whole_block) memcpy(hash->block + held, at, taken);
    if (taken == room) add_next_block(hash, is_whole_block ? at : hash->block);
    hash->length += taken, at += taken, count -= taken;
  }
}

void add_text(struct sha256 *hash, const char *text) { add_to_sha256(hash, text, strlen(text) + 1); }

void end_sha256(struct sha256 *hash, unsigned char digest[DIGEST_BYTES]) {
  unsigned char padding[64 + 8] = {0x80};
  size_t count = 64 - (hash->length + 8) % 64;
  for (int i = 0; i < 8; i++) padding[count++] = (unsigned char)(hash->length * 8 >> (56 - 8 * i));
  add_to_sha256(hash, padding, count);
  for (int i = 0; i < DIGEST_BYTES; i++) digest[i] = (unsigned char)(hash->state[i / 4] >> (24 - 8 * (i % 4)));
}

void end_sha256_in_hex(struct sha256 *hash, char hex[DIGEST_HEX_BYTES]) {
  unsigned char digest[DIGEST_BYTES];
  end_sha256(hash, digest);
  for (int i = 0; i < 2 * DIGEST_BYTES; i++) hex[i] = "0123456789abcdef"[digest[i / 2] >> (i % 2 ? 0 : 4) & 15];
  hex[2 * DIGEST_BYTES] = '\0';
}
