#include "fatal.h"

#include <stdarg.h>
#include <stdio.h>
#include <unistd.h>

#include "printable.h"

void fatal(int code, const char *hint, const char *format, ...) {
  static char message[MESSAGE_BYTES]; /* Not allocated: the error may be that memory has run out. */
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(message, sizeof message, format, arguments);
  va_end(arguments);
  fprintf(stderr, "hgbuild: error: %s", printable(message));
  fprintf(stderr, hint == NULL ? "\n" : "\n  hint: %s\n", hint);
  fflush(stderr);
  _exit(code);
}
