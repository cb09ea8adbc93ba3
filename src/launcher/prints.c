#include "prints.h"

#include <string.h>

#include "descriptors.h"
#include "constants.h"
#include "signals.h"
#include "wire.h"

struct print {
  int stream;
  size_t count;
};

/* A sequence of `struct print` headers, each followed by its bytes. */
static struct bytes held;

bool buffer_print(int stream, const unsigned char *bytes, size_t count) {
  struct print print = {stream, count};
  if (held.length + sizeof print + count > LAUNCHER_PRINT_MAX_BYTES) return false;
  put(&held, &print, sizeof print);
  put(&held, bytes, count);
  return true;
}

void discard_prints(void) { held.length = 0; }

bool flush_prints(void) {
  static const char LOST[] = "hgbuild: error: cannot write to standard output\n";
  if (held.length == 0) return true;
  bool is_whole = true;
  unblock_signals(); /* The reader may be slow. */
  for (size_t at = 0; at < held.length;) {
    struct print print;
    memcpy(&print, held.at + at, sizeof print);
    at += sizeof print;
    if (!write_all(print.stream, held.at + at, print.count) && print.stream == 1) is_whole = false;
    at += print.count;
  }
  held.length = 0;
  if (!is_whole) write_all(2, LOST, sizeof LOST - 1);
  block_signals();
  return is_whole;
}
