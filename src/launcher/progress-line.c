#include "progress-line.h"

#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "descriptors.h"
#include "signals.h"
#include "text.h"

/* Moves down, scrolling if necessary. Unlike a line feed, it keeps the column, in which a prompt may have ended. */
#define INDEX "\033D"
#define SAVE "\0337"
#define RESTORE "\0338"
enum { ROWS_MIN = 5 };

/* The terminal's height when its last row was reserved; 0 if no row is reserved. */
static int terminal_rows;

static void draw(char *drawn) {
  write_all(STDERR_FILENO, drawn, strlen(drawn));
  free(drawn);
}

/* The length in bytes of the longest prefix that fits in `columns`. */
static size_t fitting(const unsigned char *text, size_t count, int columns) {
  size_t at = 0;
  while (at < count && ((text[at] & 0xc0) == 0x80 || columns-- > 0)) at++;
  return at;
}

void show_progress(const unsigned char *shown, size_t count) {
  struct winsize window;
  if (ioctl(STDERR_FILENO, TIOCGWINSZ, &window) != 0 || window.ws_row < ROWS_MIN || !in_foreground()) return;
  int rows = window.ws_row;
  /* INDEX makes room in case the cursor is in the last row. A single write keeps build output from interleaving. */
  char *begin = text("%s", "");
  if (terminal_rows != rows) begin = text(INDEX SAVE "\033[1;%dr" RESTORE "\033[1A", rows - 1);
  terminal_rows = rows;
  int fits = (int)fitting(shown, count, window.ws_col - 1);
  draw(text("%s" SAVE "\033[%d;1H\033[2K%.*s" RESTORE, begin, rows, fits, (const char *)shown));
  free(begin);
}

void end_progress(void) {
  if (terminal_rows == 0) return;
  draw(text(SAVE "\033[r\033[%d;1H\033[2K" RESTORE, terminal_rows));
  terminal_rows = 0;
}
