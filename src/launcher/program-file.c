#include "program-file.h"

#ifdef __linux__

#include <fcntl.h>
#include <limits.h>
#include <link.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "constants.h"
#include "scratch.h"

/* The header of this program or library, which the linker provides. */
extern const ElfW(Ehdr) __ehdr_start __attribute__((visibility("hidden")));

/* Chunks overlap by more than the longest text that is searched for. Linked programs have about 40 sections. */
enum { CHUNK_BYTES = 16 * 1024, OVERLAP_BYTES = 32, SECTIONS_MAX = 256 };

struct program {
  int fd;
  ElfW(Ehdr) header;
};

static bool read_at(const struct program *program, size_t at, void *bytes, size_t count) {
  return pread(program->fd, bytes, count, (off_t)at) == (ssize_t)count;
}

static bool has_loader(const struct program *program, const ElfW(Phdr) *segment, const char *wanted) {
  if (segment->p_filesz >= PATH_MAX) return false;
  SCRATCH(char, loader, segment->p_filesz + 1);
  loader[segment->p_filesz] = '\0';
  if (!read_at(program, segment->p_offset, loader, segment->p_filesz)) return false;
  return wanted == NULL ? access(loader, X_OK) == 0 : strcmp(loader, wanted) == 0;
}

/* Returns false unless the program can start on this machine, with `loader` if that is not NULL. */
static bool read_headers(struct program *program, const char *loader) {
  ElfW(Ehdr) *header = &program->header;
  if (!read_at(program, 0, header, sizeof *header) || memcmp(header->e_ident, __ehdr_start.e_ident, EI_VERSION) != 0) return false;
  if (header->e_machine != __ehdr_start.e_machine || header->e_shnum > SECTIONS_MAX) return false;
  for (size_t i = 0; i < header->e_phnum; i++) {
    ElfW(Phdr) segment;
    if (!read_at(program, header->e_phoff + i * sizeof segment, &segment, sizeof segment)) return false;
    if (segment.p_type == PT_INTERP) return has_loader(program, &segment, loader);
  }
  return loader == NULL;
}

static bool open_program(struct program *program, const char *path, const char *loader) {
  struct stat file;
  if (stat(path, &file) < 0 || !S_ISREG(file.st_mode) || (file.st_mode & (S_ISUID | S_ISGID)) != 0) return false;
  if (access(path, X_OK) < 0 || (program->fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)) < 0) return false;
  if (read_headers(program, loader)) return true;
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
  SCRATCH(char, chunk, CHUNK_BYTES);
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
  if (!open_program(&program, path, NULL)) return UNSUITABLE;
  enum driver driver = UNSUITABLE;
  if (!find_section(&program, "__llvm_prf_cnts", &section) && find_section(&program, ".rodata", &section)) {
    const char *marker = find_text(&program, &section, MARKERS);
    driver = marker == NULL ? OTHER_PROGRAM : marker == MARKERS[0] ? GCC_DRIVER : CLANG_DRIVER;
  }
  close(program.fd);
  return driver;
}

const char *interpreter_of(char line[SHEBANG_MAX_BYTES], const char *path) {
  int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (fd < 0) return NULL;
  ssize_t length = read(fd, line, SHEBANG_MAX_BYTES - 1);
  close(fd);
  if (length < 2 || line[0] != '#' || line[1] != '!') return NULL;
  line[length] = '\0';
  char *interpreter = line + 2 + strspn(line + 2, " \t");
  interpreter[strcspn(interpreter, " \t\r\n")] = '\0';
  return interpreter;
}

static bool is_program(const char *path) {
  struct program program;
  return path != NULL && open_program(&program, path, NULL) && close(program.fd) == 0;
}

bool can_start(const char *path) {
  char line[SHEBANG_MAX_BYTES];
  struct stat file;
  if (is_program(path)) return true;
  return stat(path, &file) == 0 && S_ISREG(file.st_mode) && access(path, X_OK) == 0 && is_program(interpreter_of(line, path));
}

bool is_recorded_file(const char *path, const char *record) {
  struct stat file;
  if (record == NULL || *record == '/' || stat(path, &file) < 0) return false;
  char *rest;
  return strtoull(record, &rest, 10) == file.st_ino && strtoll(rest, &rest, 10) == file.st_size &&
         strtoll(rest, NULL, 10) == file.st_mtime;
}

static const char *path_in(const char *loader) { return loader == NULL ? NULL : strchr(loader, '/'); }

/* X_OK fails on a file system that is mounted with `noexec`, where the loader would print an error. */
bool is_loadable(const char *library, const char *loader) {
  return path_in(loader) != NULL && access(library, R_OK | X_OK) == 0 && is_recorded_file(path_in(loader), loader);
}

/* Whether a program needs libraries other than those of C and C++, which start nothing unless it asks them to. */
static bool has_other_libraries(const struct program *program, const ElfW(Shdr) *names) {
  static const char *const STANDARD[] = {"libc.", "libm.", "libpthread.", "libstdc++.", "libc++", "libgcc_s.", "ld-linux", NULL};
  ElfW(Shdr) section;
  ElfW(Dyn) entry;
  if (!find_section(program, ".dynamic", &section)) return true;
  for (size_t at = 0; at < section.sh_size; at += sizeof entry) {
    char name[OVERLAP_BYTES];
    if (!read_at(program, section.sh_offset + at, &entry, sizeof entry)) return true;
    if (entry.d_tag != DT_NEEDED) continue;
    if (!read_at(program, names->sh_offset + entry.d_un.d_val, name, sizeof name)) return true;
    const char *const *standard = STANDARD;
    while (*standard != NULL && strncmp(name, *standard, strlen(*standard)) != 0) standard++;
    if (*standard == NULL) return true;
  }
  return false;
}

static enum starting read_starting(const struct program *program) {
  static const char *const SANITIZERS[] = {"san.so", "libclang_rt.", "san_init", NULL};
  static const char *const GO_SECTIONS[] = {".go.buildinfo", ".note.go.buildid", NULL};
  static const char *const STARTING_FUNCTIONS[] = {"execl", "execv", "posix_spawn", "system", "popen", "dlopen", NULL};
  ElfW(Shdr) names, sections;
  if (!find_section(program, ".dynstr", &names) || find_text(program, &names, SANITIZERS) != NULL) return STARTS_UNSEEN;
  if (!read_section(program, program->header.e_shstrndx, &sections) || find_text(program, &sections, GO_SECTIONS) != NULL)
    return STARTS_UNSEEN;
  return find_text(program, &names, STARTING_FUNCTIONS) != NULL || has_other_libraries(program, &names) ? STARTS_THROUGH_LIBC
                                                                                                         : STARTS_NOTHING;
}

enum starting starting_of(const char *path, const char *loader) {
  struct program program;
  if (path == NULL || path_in(loader) == NULL || !open_program(&program, path, path_in(loader))) return STARTS_UNSEEN;
  enum starting starting = read_starting(&program);
  close(program.fd);
  return starting;
}

bool can_preload(const char *path, const char *loader) { return starting_of(path, loader) != STARTS_UNSEEN; }

#endif
