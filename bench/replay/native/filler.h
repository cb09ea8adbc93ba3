/* What the stand-ins for the compiler and the assembler share. */
#include "machine.h"

#include <stdio.h>
#include <string.h>

/* The compiler's whole output: the source's number, the build's variant and the object's size. */
#define OBJECT_LINE "#replay %d %d %d\n"

static int has_extension(const char *path, const char *extension) {
  const char *dot = strrchr(path, '.');
  return dot != NULL && strcmp(dot, extension) == 0;
}

static FILE *create(const char *path) {
  FILE *file = strcmp(path, "-") == 0 ? stdout : fopen(path, "w");
  if (file == NULL) abort();
  return file;
}

/* Copies bytes of real C++ objects, so that they compress like an object. Each source starts at another offset. */
static void write_filler(FILE *output, long id, long bytes) {
  int file = open(DATA "/filler", O_RDONLY);
  long size = lseek(file, 0, SEEK_END);
  char *filler = mmap(NULL, size, PROT_READ, MAP_SHARED, file, 0);
  if (filler == MAP_FAILED) abort();
  for (long start = (id + 1) * 1000003 % size; bytes > 0; bytes -= size - start, start = 0)
    fwrite(filler + start, 1, bytes < size - start ? bytes : size - start, output);
}
