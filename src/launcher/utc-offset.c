#include "utc-offset.h"

#include "text.h"

#include <time.h>

/* Windows has no `tm_gmtoff`. The difference also covers the leap seconds that some zones count. */
static bool find_offset(int *offset) {
  enum { DAY_SECONDS = 24 * 3600, EPOCH_WEEKDAY = 4 };
  time_t now = time(NULL);
  const struct tm *local = localtime(&now);
  if (local == NULL || now < 0) return false;
  int days = (local->tm_wday - (int)((now / DAY_SECONDS + EPOCH_WEEKDAY) % 7) + 10) % 7 - 3;
  int seconds = local->tm_hour * 3600 + local->tm_min * 60 + local->tm_sec - (int)(now % DAY_SECONDS);
  *offset = days * DAY_SECONDS + seconds;
  return true;
}

char *utc_offset_entry(void) {
  int offset;
  return find_offset(&offset) ? text("HG_UTC_OFFSET=%d", offset) : NULL;
}

void put_utc_offset(struct bytes *hello) {
  int offset;
  if (!find_offset(&offset)) return;
  put_u8(hello, FACT_UTC_OFFSET_SECONDS);
  put_u32(hello, (uint32_t)offset);
}
