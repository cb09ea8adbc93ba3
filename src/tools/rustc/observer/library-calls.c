/*
 * Preloaded into rustc, to report what system calls do not show: which library reads which variable, and which one asks
 * for the times of files. A report is the lookup of a path that cannot exist, which observe.c logs like any other.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <limits.h>
#include <link.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#define EXPORTED __attribute__((visibility("default")))

static int is_loaded;

struct caller {
  ElfW(Addr) address;
  const char *path;
};

/* `dladdr` would also search the symbols, of which rustc and LLVM have tens of thousands. */
static int find_library(struct dl_phdr_info *library, size_t size, void *data) {
  struct caller *caller = data;
  (void)size;
  for (const ElfW(Phdr) *segment = library->dlpi_phdr; segment < library->dlpi_phdr + library->dlpi_phnum; segment++) {
    if (caller->address - library->dlpi_addr - segment->p_vaddr < segment->p_memsz) caller->path = library->dlpi_name;
  }
  return caller->path != NULL;
}

static void report(const char *what, void *address, const char *name) {
  char path[PATH_MAX];
  struct caller caller = {(ElfW(Addr))address, NULL};
  int error = errno;
  if (is_loaded && dl_iterate_phdr(find_library, &caller) && strstr(caller.path, "/librustc_driver") == NULL) {
    const char *slash = strrchr(caller.path, '/');
    snprintf(path, sizeof path, "/dev/null/%s/%s/%s", what, slash == NULL ? caller.path : slash + 1, name);
    (void)!access(path, F_OK);
  }
  errno = error;
}

__attribute__((constructor)) static void begin(void) {
  unsetenv("LD_PRELOAD"); /* A call that has one of its own is not observed. */
  is_loaded = 1;
  report("loaded", &is_loaded, "");
}

EXPORTED char *getenv(const char *name) {
  size_t length = strlen(name);
  report("variable", __builtin_return_address(0), name);
  for (char **variable = environ; variable != NULL && *variable != NULL; variable++) {
    if (strncmp(*variable, name, length) == 0 && (*variable)[length] == '=') return *variable + length + 1;
  }
  return NULL;
}

EXPORTED int statx(int folder, const char *path, int flags, unsigned mask, void *result) {
  report("times", __builtin_return_address(0), "");
  return (int)syscall(SYS_statx, folder, path, flags, mask, result);
}

/* Newer C libraries answer this without a system call. */
EXPORTED ssize_t getrandom(void *bytes, size_t count, unsigned flags) { return syscall(SYS_getrandom, bytes, count, flags); }
