#include "effects.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include "../../../launcher/crc32.h"
#include "../../../launcher/descriptors.h"

struct piece {
  off_t position;
  struct fields bytes;
};

static off_t take_size(struct fields *record) {
  double size;
  take_into(record, &size, sizeof size);
  return (off_t)size;
}

static bool map_blob(const char *path, struct fields *record, struct fields *contents) {
  struct stat file;
  uint32_t size = take_u32(record), crc = take_u32(record), skipped = take_u32(record);
  int fd = open(path, O_RDONLY | O_CLOEXEC);
  bool has_size = fstat(fd, &file) == 0 && file.st_size == size && skipped <= size;
  const unsigned char *bytes = has_size ? mmap(NULL, size, PROT_READ, MAP_PRIVATE | MAP_POPULATE, fd, 0) : MAP_FAILED;
  close(fd);
  if (bytes == MAP_FAILED) return false;
  *contents = (struct fields){bytes + skipped, bytes + size, false};
  return crc32_of(0, bytes, size) == crc;
}

static bool read_effect(struct fields *record, struct effect *effect) {
  *effect = (struct effect){.kind = take_u8(record)};
  effect->path = take_text(record);
  effect->target = take_text(record);
  effect->mode = take_u32(record);
  effect->rank = take_u32(record);
  effect->size = take_size(record);
  struct fields pieces = take_fields(record);
  while (pieces.at < pieces.end && !pieces.bad) {
    struct piece piece = {.position = take_size(&pieces)};
    piece.bytes = take_fields(&pieces);
    const char *blob = take_text(&pieces);
    if (*blob != '\0' && !map_blob(blob, &pieces, &piece.bytes)) return false;
    put(&effect->pieces, &piece, sizeof piece);
  }
  return !record->bad && !pieces.bad;
}

struct effect *read_effects(struct fields record, size_t *count) {
  struct bytes list = {0};
  for (struct effect effect; record.at < record.end; put(&list, &effect, sizeof effect))
    if (!read_effect(&record, &effect)) return NULL;
  *count = list.length / sizeof(struct effect);
  return record.bad ? NULL : (struct effect *)(void *)list.at;
}

bool write_pieces(int fd, const struct effect *effect) {
  const struct piece *pieces = (const void *)effect->pieces.at;
  bool is_whole = effect->kind == EFFECT_FILE || effect->kind == EFFECT_OVERWRITE;
  off_t end = 0;
  for (size_t i = 0; i < effect->pieces.length / sizeof *pieces; i++) {
    size_t size = (size_t)(pieces[i].bytes.end - pieces[i].bytes.at);
    if (is_whole && pieces[i].position != end && lseek(fd, pieces[i].position, SEEK_SET) < 0) return false;
    if (!write_all(fd, pieces[i].bytes.at, size)) return false;
    end = pieces[i].position + (off_t)size;
  }
  return !is_whole || end == effect->size || ftruncate(fd, effect->size) == 0;
}
