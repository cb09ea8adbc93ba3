#include "streams.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "../../../launcher/text.h"
#include "reports.h"
#include "verdict.h"

struct inherited {
  int fd;
  struct stat file;
};

static struct bytes inherited;
static pid_t supervisor;
/* Pairs of a descriptor and the hexadecimal bytes that were written to it. */
static struct bytes prints;
static int printed_to;
static size_t printed_bytes;

#define EACH_INHERITED(each) \
  for (const struct inherited *each = (void *)inherited.at; (unsigned char *)each < inherited.at + inherited.length; each++)

void note_inherited_files(void) {
  supervisor = getpid();
  DIR *all = opendir("/proc/self/fd");
  for (struct dirent *entry; all != NULL && (entry = readdir(all)) != NULL;) {
    struct inherited each = {.fd = atoi(entry->d_name)};
    bool is_passed_on = entry->d_name[0] != '.' && fcntl(each.fd, F_GETFD) == 0;
    if (is_passed_on && fstat(each.fd, &each.file) == 0) put(&inherited, &each, sizeof each);
  }
  if (all != NULL) closedir(all);
}

bool is_stream(const struct stat *file) {
  EACH_INHERITED(each) if ((each->fd == STDOUT_FILENO || each->fd == STDERR_FILENO) && is_same_inode(&each->file, file)) return true;
  return false;
}

static bool is_device(const struct stat *file, unsigned minor) { return S_ISCHR(file->st_mode) && file->st_rdev == makedev(1, minor); }
enum { NULL_DEVICE = 3, ZERO_DEVICE = 5, RANDOM_DEVICE = 8, URANDOM_DEVICE = 9 };

const struct stat *file_of(struct thread *thread, int fd) {
  char link[64];
  if (thread->known_fd == fd) return &thread->known_file;
  snprintf(link, sizeof link, "/proc/%d/fd/%d", thread->id, fd);
  if (stat(link, &thread->known_file) < 0) thread->known_file = (struct stat){0};
  thread->known_fd = fd;
  return &thread->known_file;
}

/* Scripts open the null device themselves all the time. If the kernel does not tell the two apart, they count as one. */
static bool is_inherited_as(struct thread *thread, int fd, const struct inherited *each) {
  enum { KCMP_FILE = 0 };
  const struct stat *file = file_of(thread, fd);
  if (!is_same_inode(file, &each->file)) return false;
  return !is_device(file, NULL_DEVICE) || syscall(SYS_kcmp, thread->id, supervisor, KCMP_FILE, fd, each->fd) <= 0;
}

static void check_device(const struct stat *file) {
  bool is_harmless = is_device(file, NULL_DEVICE) || is_device(file, ZERO_DEVICE) || is_device(file, RANDOM_DEVICE) || is_device(file, URANDOM_DEVICE);
  if ((S_ISCHR(file->st_mode) || S_ISBLK(file->st_mode)) && !is_harmless) give_up("outside-input", "a terminal or a device");
}

void before_read(struct thread *thread, int fd) {
  EACH_INHERITED(each) {
    if (is_inherited_as(thread, fd, each)) give_up("outside-input", each->fd == STDIN_FILENO ? "standard input" : "an inherited descriptor");
  }
  check_device(file_of(thread, fd));
}

void before_write(struct thread *thread, int fd) {
  bool is_inherited = false;
  thread->stream = 0;
  EACH_INHERITED(each) {
    if (thread->stream != 0 || !is_inherited_as(thread, fd, each)) continue;
    if (each->fd == STDOUT_FILENO || each->fd == STDERR_FILENO) thread->stream = each->fd;
    is_inherited = true;
  }
  if (thread->stream != 0 || thread->is_launcher) return;
  if (is_inherited && !is_device(file_of(thread, fd), NULL_DEVICE)) give_up("side-effect", "an inherited descriptor");
  check_device(file_of(thread, fd));
}

static void add_print(const struct thread *thread, const struct iovec *parts, size_t part_count, size_t written) {
  if ((printed_bytes += written) > COMMAND_PRINTED_MAX_BYTES) give_up("too-large", "");
  unsigned char *bytes = reallocate(NULL, written);
  if (process_vm_readv(thread->id, &(struct iovec){bytes, written}, 1, parts, part_count, 0) != (ssize_t)written)
    give_up("unobservable", "its messages");
  if (thread->stream != printed_to) put_plain(&prints, text("%s{\"stream\":%d,\"hex\":\"", printed_to == 0 ? "" : "\"},", thread->stream));
  printed_to = thread->stream;
  for (size_t i = 0; i < 2 * written; i++) put_u8(&prints, (uint8_t) "0123456789abcdef"[bytes[i / 2] >> (i % 2 ? 0 : 4) & 15]);
  free(bytes);
  note_fact("s");
}

void after_write(const struct thread *thread, const struct iovec *parts, size_t part_count, size_t written) {
  if (thread->stream != 0) add_print(thread, parts, part_count, written);
  if (thread->stream != 0 || !S_ISREG(thread->known_file.st_mode)) return;
  for (struct entry *entry = latest_entry(); entry != NULL; entry = entry->next)
    if (entry->appended_size >= 0 && is_same_inode(&entry->now.stat, &thread->known_file)) entry->appended_size += (off_t)written;
}

void note_terminal_query(struct thread *thread, int fd, const char *fact) {
  const struct stat *file = file_of(thread, fd);
  if (fd == STDIN_FILENO && *fact == 't' && thread->ignores_stdin_query) {
    thread->ignores_stdin_query = false;
    return;
  }
  /* make gives its own standard input to only one command at a time, so that is part of the context and not of the key. */
  bool is_own_output = (fd == STDOUT_FILENO || fd == STDERR_FILENO) && is_stream(file); /* It is often the same terminal. */
  EACH_INHERITED(each) if (each->fd == STDIN_FILENO && !is_own_output && is_inherited_as(thread, fd, each)) note_fact(ASKS_ABOUT_STDIN);
  bool is_terminal = S_ISCHR(file->st_mode) && !is_device(file, NULL_DEVICE);
  if (*fact == 'w' || (fd != STDIN_FILENO && (is_terminal || is_stream(file)))) note_fact(fact);
}

void put_prints(struct bytes *json) {
  put_plain(json, "\"prints\":[");
  if (printed_to != 0) put(json, prints.at, prints.length);
  put_plain(json, printed_to == 0 ? "]," : "\"}],");
}
