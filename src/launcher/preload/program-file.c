#include "program-file.h"

#include <fcntl.h>
#include <limits.h>
#include <link.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../constants.h"

/* The header of this library, which the linker provides. */
extern const ElfW(Ehdr) __ehdr_start __attribute__((visibility("hidden")));

/* Chunks overlap by more than the longest text that is searched for. Linked programs have about 40 sections. */
enum { CHUNK_BYTES = 16 * 1024, OVERLAP_BYTES = 32, SECTIONS_MAX = 256 };

struct program {
  int fd;
  ElfW(Ehdr) header;
  char loader[PATH_MAX]; /* Empty for a static program. */
};

static bool read_at(const struct program *program, size_t at, void *bytes, size_t count) {
  return pread(program->fd, bytes, count, (off_t)at) == (ssize_t)count;
}

/* Returns false unless the program can start on this machine. */
static bool read_headers(struct program *program) {
  ElfW(Ehdr) *header = &program->header;
  if (!read_at(program, 0, header, sizeof *header) || memcmp(header->e_ident, __ehdr_start.e_ident, EI_VERSION) != 0) return false;
  if (header->e_machine != __ehdr_start.e_machine || header->e_shnum > SECTIONS_MAX) return false;
  program->loader[0] = '\0';
  for (size_t i = 0; i < header->e_phnum; i++) {
    ElfW(Phdr) segment;
    if (!read_at(program, header->e_phoff + i * sizeof segment, &segment, sizeof segment)) return false;
    if (segment.p_type != PT_INTERP) continue;
    if (segment.p_filesz >= PATH_MAX || !read_at(program, segment.p_offset, program->loader, segment.p_filesz)) return false;
    program->loader[segment.p_filesz] = '\0';
    return access(program->loader, X_OK) == 0;
  }
  return true;
}

static bool open_program(struct program *program, const char *path) {
  struct stat file;
  if (stat(path, &file) < 0 || !S_ISREG(file.st_mode) || (file.st_mode & (S_ISUID | S_ISGID)) != 0) return false;
  if (access(path, X_OK) < 0 || (program->fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)) < 0) return false;
  if (read_headers(program)) return true;
  close(program->fd);
  return false;
}

static bool read_section(const struct program *program, size_t index, ElfW(Shdr) *section) {
  return index < program->header.e_shnum &&
         read_at(program, program->header.e_shoff + index * sizeof *section, section, sizeof *section);
}

static bool find_section(const struct program *program, const char *name, ElfW(Shdr) *section) {
  ElfW(Shdr) names;
  char found[strlen(name) + 1];
  if (!read_section(program, program->header.e_shstrndx, &names)) return false;
  for (size_t i = 0; read_section(program, i, section); i++) {
    if (read_at(program, names.sh_offset + section->sh_name, found, sizeof found) && memcmp(found, name, sizeof found) == 0) return true;
  }
  return false;
}

/* One of the NULL-terminated `texts` that a section contains, or NULL. */
static const char *find_text(const struct program *program, const ElfW(Shdr) *section, const char *const *texts) {
  char chunk[CHUNK_BYTES];
  for (size_t at = 0; at < section->sh_size; at += CHUNK_BYTES - OVERLAP_BYTES) {
    size_t count = section->sh_size - at < CHUNK_BYTES ? section->sh_size - at : CHUNK_BYTES;
    if (!read_at(program, section->sh_offset + at, chunk, count)) break;
    for (const char *const *text = texts; *text != NULL; text++) {
      if (memmem(chunk, count, *text, strlen(*text)) != NULL) return *text;
    }
  }
  return NULL;
}

enum driver driver_in(const char *path) {
  static const char *const MARKERS[] = DRIVER_MARKERS;
  struct program program;
  ElfW(Shdr) section;
  if (!open_program(&program, path)) return UNSUITABLE;
  enum driver driver = UNSUITABLE;
  if (!find_section(&program, "__llvm_prf_cnts", &section) && find_section(&program, ".rodata", &section)) {
    const char *marker = find_text(&program, &section, MARKERS);
    driver = marker == NULL ? OTHER_PROGRAM : marker == MARKERS[0] ? GCC_DRIVER : CLANG_DRIVER;
  }
  close(program.fd);
  return driver;
}

bool can_preload(const char *path, const char *loader) {
  static const char *const SANITIZERS[] = {"san.so", "libclang_rt.", "san_init", NULL};
  struct program program;
  ElfW(Shdr) names;
  if (loader == NULL || !open_program(&program, path)) return false;
  bool can = strcmp(program.loader, loader) == 0 && find_section(&program, ".dynstr", &names) &&
             find_text(&program, &names, SANITIZERS) == NULL;
  close(program.fd);
  return can;
}
