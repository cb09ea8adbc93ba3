/*
 * Preloaded into a compiler, to report what system calls do not show: which libraries it loads, and which of them asks for
 * a variable, the date, a directory's path or a file's metadata. A report is the lookup of a path that cannot exist, which
 * observe.c logs like any other.
 *
 * TRAPS_VARIABLE names Rust's macros and their imports, and only the first process is examined. PLUGIN_TRAPS_VARIABLE names
 * only imports: they are trapped in each library that any of the processes loads after its start.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <link.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "import-traps.h"
#include "system-calls.h"

#define EXPORTED __attribute__((visibility("default")))
#define CALLER ((uintptr_t)__builtin_return_address(0))

static bool is_loaded, finds_plugins;
static const char *trapped_names;

/* The library and the segment that hold an address. `name` is NULL if there is none. */
struct place {
  uintptr_t address, base;
  const char *name;
  const ElfW(Dyn) *dynamic;
  unsigned flags;
};

static const char *file_name(const char *path) {
  const char *slash = strrchr(path, '/');
  return slash == NULL ? path : slash + 1;
}

static int find_place(struct dl_phdr_info *library, size_t size, void *data) {
  struct place *place = data;
  (void)size;
  place->base = library->dlpi_addr;
  for (const ElfW(Phdr) *segment = library->dlpi_phdr; segment < library->dlpi_phdr + library->dlpi_phnum; segment++) {
    uintptr_t start = place->base + segment->p_vaddr;
    if (segment->p_type == PT_DYNAMIC) place->dynamic = (const ElfW(Dyn) *)start;
    if (segment->p_type != PT_LOAD || place->address - start >= segment->p_memsz) continue;
    place->name = file_name(library->dlpi_name);
    place->flags = segment->p_flags;
  }
  return place->name != NULL;
}

/* `dladdr` would also search the symbols, of which rustc and LLVM have tens of thousands. */
static struct place place_of(uintptr_t address) {
  struct place place = {.address = address};
  if (is_loaded) dl_iterate_phdr(find_place, &place);
  return place;
}

static bool may_be_macro(const char *library) { return library != NULL && strstr(library, "librustc_driver") == NULL; }

static void report(const char *what, const char *library, const char *detail) {
  if (!may_be_macro(library)) return;
  char path[PATH_MAX];
  int error = errno;
  snprintf(path, sizeof path, "/dev/null/%s/%s/%s", what, library, detail);
  (void)!access(path, F_OK);
  errno = error;
}

/* Compilers with plugins ask these things thousands of times, and their results stay in one directory anyway. */
static void report_for_macros(const char *what, uintptr_t caller) {
  if (!finds_plugins) report(what, place_of(caller).name, "");
}

static char *value_of(const char *name) {
  size_t length = strlen(name);
  for (char **variable = environ; variable != NULL && *variable != NULL; variable++) {
    if (strncmp(*variable, name, length) == 0 && (*variable)[length] == '=') return *variable + length + 1;
  }
  return NULL;
}

static int report_linked(struct dl_phdr_info *library, size_t size, void *data) {
  (void)size, (void)data;
  report("linked", file_name(library->dlpi_name), library->dlpi_name);
  return 0;
}

__attribute__((constructor)) static void begin(void) {
  is_loaded = true;
  trapped_names = value_of(PLUGIN_TRAPS_VARIABLE);
  finds_plugins = trapped_names != NULL;
  if (finds_plugins) {
    report("program", "", (const char *)getauxval(AT_EXECFN));
    dl_iterate_phdr(report_linked, NULL);
    return;
  }
  /* observe.c has put this library last in LD_PRELOAD. */
  char *preload = value_of("LD_PRELOAD"), *own = preload == NULL ? NULL : strrchr(preload, ':');
  if (own == NULL) unsetenv("LD_PRELOAD");
  else *own = '\0';
  trapped_names = value_of(TRAPS_VARIABLE);
  unsetenv(TRAPS_VARIABLE);
}

static int report_library(struct dl_phdr_info *library, size_t size, void *data) {
  (void)size, (void)data;
  report("loaded", file_name(library->dlpi_name), "");
#ifndef __GLIBC__
  report("directory", file_name(library->dlpi_name), ""); /* It may have asked unnoticed. */
#endif
  return 0;
}

/* rustc never unloads a macro. */
__attribute__((destructor)) static void end(void) {
  if (!finds_plugins) dl_iterate_phdr(report_library, NULL);
}

static char *reported_value(const char *name, uintptr_t caller) {
  /* The constructors of other libraries run before this one's. */
  bool is_early = !is_loaded && value_of(PLUGIN_TRAPS_VARIABLE) != NULL;
  report("variable", is_early ? "" : place_of(caller).name, name);
  return value_of(name);
}

EXPORTED char *getenv(const char *name) { return reported_value(name, CALLER); }
/* It differs only in privileged programs, which load no such library as this. */
EXPORTED char *secure_getenv(const char *name) { return reported_value(name, CALLER); }

/* gcc and clang call this to expand `__DATE__`, `__TIME__` and `__TIMESTAMP__`, and the GNU assembler to date a listing. */
EXPORTED struct tm *localtime(const time_t *seconds) {
  static struct tm parts;
  report("date", "", "");
  tzset();
  return localtime_r(seconds, &parts);
}

#ifdef __GLIBC__
/* Other names of the same functions. */
extern char *__getcwd_chk(char *, size_t, size_t);
extern char *__realpath_chk(const char *, char *, size_t);

EXPORTED char *getcwd(char *buffer, size_t size) {
  report_for_macros("directory", CALLER);
  return __getcwd_chk(buffer, size, size);
}

EXPORTED char *realpath(const char *path, char *resolved) {
  report_for_macros("directory", CALLER);
  return __realpath_chk(path, resolved, PATH_MAX);
}
#endif

/* These are in libgcc_s, which rustc loads. */
extern int _Unwind_Backtrace(int (*)(void *, void *), void *) __attribute__((weak));
extern uintptr_t _Unwind_GetIP(void *) __attribute__((weak));

/* Enough to get from `statx` to the function of the standard library that the macro has called. */
enum { FRAMES_MAX = 4 };

struct callers {
  uintptr_t base;
  int count;
  char offsets[FRAMES_MAX * sizeof "0123456789abcdef,"];
};

static int add_caller(void *frame, void *data) {
  struct callers *callers = data;
  sprintf(strchr(callers->offsets, '\0'), "%lx,", (unsigned long)(_Unwind_GetIP(frame) - callers->base));
  return ++callers->count == FRAMES_MAX;
}

EXPORTED int statx(int folder, const char *path, int flags, unsigned mask, void *result) {
  struct place place = place_of(CALLER);
  struct callers callers = {.base = place.base};
  if (folder >= 0 && may_be_macro(place.name) && _Unwind_Backtrace != NULL) _Unwind_Backtrace(add_caller, &callers);
  report("metadata", place.name, callers.offsets);
  int status = (int)syscall(SYS_statx, folder, path, flags, mask, result);
  /* The standard library may use `stat` from now on, whose callers are reported only with glibc. */
  if (status < 0 && callers.count > 0) report("metadata", place.name, "");
  return status;
}

/* On the processors that can be observed, glibc's `struct stat64` is the kernel's. */
#if defined(__GLIBC__) && CAN_OBSERVE
static int query(uintptr_t caller, int folder, const char *path, void *result, int flags) {
  report_for_macros("metadata", caller);
  return (int)(path == NULL ? syscall(SYS_fstat, folder, result) : syscall(SYS_newfstatat, folder, path, result, flags));
}

EXPORTED int stat64(const char *path, void *result) { return query(CALLER, AT_FDCWD, path, result, 0); }
EXPORTED int lstat64(const char *path, void *result) { return query(CALLER, AT_FDCWD, path, result, AT_SYMLINK_NOFOLLOW); }
EXPORTED int fstat64(int file, void *result) { return query(CALLER, file, NULL, result, 0); }
EXPORTED int fstatat64(int folder, const char *path, void *result, int flags) { return query(CALLER, folder, path, result, flags); }

/* Their names before glibc 2.33. */
#define VERSION int version __attribute__((unused))
EXPORTED int __xstat64(VERSION, const char *path, void *result) { return query(CALLER, AT_FDCWD, path, result, 0); }
EXPORTED int __lxstat64(VERSION, const char *path, void *result) { return query(CALLER, AT_FDCWD, path, result, AT_SYMLINK_NOFOLLOW); }
EXPORTED int __fxstat64(VERSION, int file, void *result) { return query(CALLER, file, NULL, result, 0); }
EXPORTED int __fxstatat64(VERSION, int folder, const char *path, void *result, int flags) {
  return query(CALLER, folder, path, result, flags);
}
#endif

/* Newer C libraries answer this without a system call. */
EXPORTED ssize_t getrandom(void *bytes, size_t count, unsigned flags) { return syscall(SYS_getrandom, bytes, count, flags); }

#ifdef __LP64__
static bool is_trapped(const char *name) {
  if (trapped_names == NULL || name == NULL || *name == '\0') return false;
  for (const char *at = trapped_names; (at = strstr(at + 1, name)) != NULL;) {
    if (at[-1] == '/' && at[strlen(name)] == '/') return true;
  }
  return false;
}

static uintptr_t dynamic_value(const struct place *library, long tag) {
  const ElfW(Dyn) *entry = library->dynamic;
  while (entry->d_tag != DT_NULL && entry->d_tag != tag) entry++;
  return entry->d_tag == tag ? entry->d_un.d_val : 0;
}

/* glibc relocates these entries, and other loaders do not. */
static const void *dynamic_table(const struct place *library, long tag) {
  uintptr_t value = dynamic_value(library, tag);
  return (const void *)(value < library->base ? library->base + value : value);
}

/* The loader runs one initializer at a time, so this needs no lock. */
static struct trap *new_trap(void) {
  static struct trap *next, *limit;
  if (next != limit) return next++;
  char *area = mmap(NULL, 2 * TRAP_AREA_BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (area == MAP_FAILED || mprotect(area, TRAP_AREA_BYTES, PROT_NONE) < 0) return NULL;
  next = (struct trap *)(area + TRAP_AREA_BYTES);
  limit = (struct trap *)(area + 2 * TRAP_AREA_BYTES);
  return next++;
}

/* A run with a side effect is not repeated, so a plugin gets the answer that it would get without us. */
static int is_terminal(int fd) {
  const char *captured = value_of(TERMINALS_VARIABLE);
  return (captured != NULL && (fd == STDOUT_FILENO || fd == STDERR_FILENO) && strchr(captured, '0' + fd) != NULL) || isatty(fd);
}

/* Other data than `environ` may be read at an offset, or by the kernel. */
static bool set_trap(uintptr_t *slot, const char *name) {
  bool is_function = (place_of(*slot).flags & PF_X) != 0;
  if ((!is_function && *slot != (uintptr_t)&environ) || place_of((uintptr_t)slot).flags != (PF_R | PF_W)) return false;
  struct trap *trap = new_trap();
  void *page = (void *)((uintptr_t)slot & -(uintptr_t)getpagesize());
  if (trap == NULL || mprotect(page, 1, PROT_READ | PROT_WRITE) < 0) return false;
  uintptr_t address = (uintptr_t)trap - TRAP_AREA_BYTES;
  uintptr_t real = strcmp(name, "isatty") == 0 ? (uintptr_t)is_terminal : *slot;
  *trap = (struct trap){~address, real, (uintptr_t)name, is_function ? (uintptr_t)slot : 0};
  *slot = address;
  return true;
}

static bool set_traps(const struct place *library, long table_tag, long size_tag) {
  const Elf64_Sym *symbols = dynamic_table(library, DT_SYMTAB);
  const char *names = dynamic_table(library, DT_STRTAB);
  const Elf64_Rela *relocations = dynamic_table(library, table_tag);
  for (size_t i = 0; i < dynamic_value(library, size_tag) / sizeof *relocations; i++) {
    const char *name = names + symbols[ELF64_R_SYM(relocations[i].r_info)].st_name;
    uintptr_t *slot = (uintptr_t *)(library->base + relocations[i].r_offset);
    if (is_trapped(name) && *slot != 0 && !set_trap(slot, name)) return false;
  }
  return true;
}

/* A library calls this hook for profilers after it has been relocated, and before its own constructors. */
EXPORTED void __gmon_start__(void) {
  struct place library = place_of(CALLER);
  bool is_plugin = finds_plugins && library.name != NULL && library.name[0] != '\0';
  if (!(is_plugin || is_trapped(library.name)) || dynamic_value(&library, DT_RELASZ) == 0) return;
  if (set_traps(&library, DT_RELA, DT_RELASZ) && set_traps(&library, DT_JMPREL, DT_PLTRELSZ)) report("trapped", library.name, "");
}
#endif
