#include "path-calls.h"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "../../../launcher/compiler-name.h"
#include "../../../launcher/program-file.h"
#include "../../../launcher/text.h"
#include "kernel-files.h"
#include "streams.h"
#include "verdict.h"

#ifndef RENAME_EXCHANGE /* Older versions of musl lack it. */
#define RENAME_EXCHANGE 2
#endif

/* glibc's loader looks for this file in every program. */
static const char OF_GLIBC[] = "/etc/ld.so.preload";
static long programs_without_glibc;

bool shows_calendar_use(void) { return programs_without_glibc <= 0; }

static struct bytes chosen_times;

static void note_chosen_time(const struct entry *entry) { put(&chosen_times, &entry->now.stat.st_mtim, sizeof(struct timespec)); }

bool is_chosen_time(struct timespec time) {
  const struct timespec *times = (const void *)chosen_times.at;
  for (size_t i = 0; i < chosen_times.length / sizeof *times; i++)
    if (times[i].tv_sec == time.tv_sec && times[i].tv_nsec == time.tv_nsec) return true;
  return false;
}

/* The string may end just before an unmapped page, so it is read in two parts. */
static void read_name(const struct thread *thread, uint64_t address, char name[PATH_MAX]) {
  size_t first = PATH_MAX - address % PATH_MAX;
  struct iovec remote[] = {{(void *)(uintptr_t)address, first}, {(void *)(uintptr_t)(address + first), PATH_MAX - first}};
  for (size_t parts = 1; parts <= 2; parts++) {
    ssize_t count = process_vm_readv(thread->id, &(struct iovec){name, PATH_MAX}, 1, remote, parts, 0);
    if (count > 0 && memchr(name, '\0', (size_t)count) != NULL) return;
  }
  give_up("unobservable", "a program whose memory cannot be read");
}

/* False if the descriptor is not open, or is no file. */
static bool resolve_at(const struct thread *thread, int fd, const char *name, enum last_link last, struct entry **entry) {
  char link[64], path[2 * PATH_MAX + 1];
  ssize_t length = 0;
  if (*name != '/') {
    snprintf(link, sizeof link, fd == AT_FDCWD ? "/proc/%d/cwd" : "/proc/%d/fd/%d", thread->id, fd);
    if ((length = readlink(link, path, PATH_MAX)) <= 0 || *path != '/') return false;
    if (*name != '\0') path[length++] = '/';
  }
  strcpy(path + length, name);
  *entry = resolve(thread->id, path, last);
  return true;
}

struct entry *resolve_in_cwd(const struct thread *thread, const char *name) {
  struct entry *entry = NULL;
  resolve_at(thread, AT_FDCWD, name, FOLLOW_LINK, &entry);
  return entry;
}

static int open_flags(const struct thread *thread) {
  return thread->rule->flags == 0 ? O_WRONLY | O_CREAT | O_TRUNC : (int)argument(thread, thread->rule->flags);
}

static bool opens_for_writing(int flags) {
  return (flags & O_TMPFILE) != O_TMPFILE && (flags & O_PATH) == 0 && (flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) != 0;
}

static enum last_link last_link_of(const struct thread *thread) {
  const struct rule *rule = thread->rule;
  int flags = rule->action == OPEN ? open_flags(thread) : (int)argument(thread, rule->flags);
  if (rule->action == OPEN) return (flags & O_NOFOLLOW) || ((flags & O_CREAT) && (flags & O_EXCL)) ? KEEP_LINK : FOLLOW_LINK;
  if (rule->action == LINK) return flags & AT_SYMLINK_FOLLOW ? FOLLOW_LINK : KEEP_LINK;
  return flags & AT_SYMLINK_NOFOLLOW ? KEEP_LINK : rule->last;
}

static void note_read(struct entry *entry) {
  note_examined(entry);
  if (entry != NULL && !entry->is_replaced) entry->is_read = true;
}

static void before_open(const struct thread *thread, struct entry *entry) {
  int flags = open_flags(thread);
  if (entry != NULL && entry->is_foreign && !is_ours(entry->path)) check_kernel_file(entry, opens_for_writing(flags));
  if (entry == NULL || entry->is_foreign) return;
  bool is_special = entry->now.error == 0 && !S_ISREG(entry->now.stat.st_mode) && !S_ISDIR(entry->now.stat.st_mode);
  if (is_special && !S_ISLNK(entry->now.stat.st_mode) && !entry->is_modified) give_up("outside-input", entry->path);
  if (entry->now.error == 0 && is_stream(&entry->now.stat)) give_up("special-output", entry->path);
  if (!opens_for_writing(flags)) note_read(entry);
  else if ((flags & O_TRUNC) == 0) ((flags & O_RDWR) != 0 ? note_read : note_examined)(entry);
  if (opens_for_writing(flags)) note_target(entry);
}

static void after_open(const struct thread *thread, struct entry *entry) {
  int flags = open_flags(thread);
  if (!opens_for_writing(flags) || (entry->is_foreign && !is_ours(entry->path))) return;
  if ((flags & O_APPEND) == 0 || (flags & O_TRUNC) != 0) entry->is_rewritten = true;
  if ((flags & O_TRUNC) != 0) entry->is_replaced = true;
  /* If another command appends to the file too, it ends up larger than this one's writes explain. */
  off_t size = entry->now.error != 0 || (flags & O_TRUNC) != 0 ? 0 : entry->is_modified ? -1 : entry->now.stat.st_size;
  if (entry->now.error != 0) entry->is_replaced = entry->is_recreated = true;
  if (entry->now.error != 0) entry->parent->written = look_at(entry->parent->path).stat.st_mtim;
  note_modified(entry);
  entry->appended_size = (flags & O_APPEND) == 0 ? -1 : size < 0 ? entry->now.stat.st_size : size;
}

static bool is_privileged(const struct entry *file) {
  return (file->now.stat.st_mode & (S_ISUID | S_ISGID)) != 0 || getxattr(file->path, "security.capability", NULL, 0) > 0;
}

/* The kernel opens a script's interpreter by itself, and follows up to four of them. */
static void before_execute(const struct thread *thread, const char *name, struct entry *entry) {
  for (int depth = 0; depth <= 4 && entry != NULL; depth++) {
    char line[SHEBANG_MAX_BYTES];
    note_read(entry);
    if (!has_type(&entry->now, S_IFREG)) return;
    if (runs_commands(name)) give_up("build-tool", "");
    if (is_privileged(entry)) give_up("unobservable", entry->path);
    const char *interpreter = interpreter_of(line, entry->path);
    entry = interpreter == NULL ? NULL : resolve_in_cwd(thread, interpreter);
  }
}

/* So does it open a program's loader. */
static void note_loader(const struct thread *thread, const char *program) {
  Elf64_Ehdr header = {0};
  Elf64_Phdr segment = {0};
  char loader[PATH_MAX] = "";
  int fd = open(program, O_RDONLY | O_CLOEXEC);
  if (pread(fd, &header, sizeof header, 0) != sizeof header) give_up("unobservable", program);
  for (size_t i = 0; i < header.e_phnum && segment.p_type != PT_INTERP; i++)
    if (pread(fd, &segment, sizeof segment, (off_t)(header.e_phoff + i * sizeof segment)) != sizeof segment) break;
  if (segment.p_type == PT_INTERP && pread(fd, loader, sizeof loader - 1, (off_t)segment.p_offset) > 0) note_read(resolve_in_cwd(thread, loader));
  close(fd);
}

/*
 * The programs that exist to ask about the machine or the time. Their answers count even if two runs have agreed without.
 * Without an input, the answer changes all the time. Rust's `date` needs its row: it uses no calendar function of glibc.
 */
static const struct {
  const char *name, *input;
} PROGRAMS[] = {
  {"hostname", "mhost"}, {"dnsdomainname", "mhost"}, {"domainname", "mhost"}, {"hostid", "mhost"}, {"date", "d"},
  {"id", "mprivileges"}, {"groups", "mprivileges"}, {"prlimit", "mlimits"}, {"getconf", "mlimits"}, {"getconf", "mmemory"},
  {"getconf", "mprocessor"}, {"tty", NULL}, {"df", NULL}, {"free", NULL}, {"mount", NULL}, {"findmnt", NULL},
};

/* Whether `uname` has only these short options. The system and the architecture are part of every command's name. */
static bool has_only(struct fields arguments, const char *letters) {
  while (arguments.at < arguments.end && !arguments.bad) {
    const char *argument = take_text(&arguments);
    if (*argument != '-' || argument[1 + strspn(argument + 1, letters)] != '\0') return false;
  }
  return true;
}

static void note_question(const struct thread *thread) {
  static const char *const MULTI_CALL[] = {"busybox", "coreutils", "toybox", NULL};
  struct fields arguments = strings_of(thread->id, "cmdline");
  const char *name = base_name(take_text(&arguments));
  if (matches_any(name, MULTI_CALL)) name = take_text(&arguments);
  if (strcmp(name, "uname") == 0 && !has_only(arguments, "smpiorv")) note_fact("mhost");
  if (strcmp(name, "uname") == 0 && !has_only(arguments, "smpion")) note_fact("mkernel");
  for (size_t i = 0; i < sizeof PROGRAMS / sizeof *PROGRAMS; i++) {
    if (strcmp(name, PROGRAMS[i].name) != 0) continue;
    if (PROGRAMS[i].input == NULL) give_up("outside-input", text("the answer of %s", name));
    note_fact(PROGRAMS[i].input);
  }
}

/* `rm` and `mv` need the answer only for a prompt, which POSIX rules out after `-f`. A later `-i` or `-I` would bring it back. */
static bool is_forced(struct fields arguments) {
  take_text(&arguments);
  const char *first = take_text(&arguments);
  if (*first != '-' || strchr(first, 'f') == NULL || first[1 + strspn(first + 1, "frRv")] != '\0') return false;
  while (arguments.at < arguments.end && !arguments.bad) {
    const char *argument = take_text(&arguments);
    if (*argument == '-' && strpbrk(argument, "iI") != NULL) return false;
  }
  return !arguments.bad;
}

/* Perl's default I/O layer asks at the start, to choose its buffering. `-t STDIN` is a further query. */
static bool has_default_layer(struct fields variables) {
  while (variables.at < variables.end && !variables.bad)
    if (strncmp(take_text(&variables), "PERLIO=", strlen("PERLIO=")) == 0) return false;
  return !variables.bad;
}

/* Whether the program that a thread has just started asks once whether standard input is a terminal, and ignores the answer. */
static bool ignores_stdin_query(const struct thread *thread, const char *program) {
  static const char *const PROMPTING[] = {"/usr/bin/rm", "/usr/bin/mv", "/bin/rm", "/bin/mv", NULL};
  if (strcmp(program, "/usr/bin/perl") == 0) return has_default_layer(strings_of(thread->id, "environ"));
  return matches_any(program, PROMPTING) && is_forced(strings_of(thread->id, "cmdline"));
}

bool note_program(struct thread *thread) {
  if (thread->has_untraced_children) give_up("inner-call", "");
  struct entry *program = resolve(thread->id, "/proc/self/exe", FOLLOW_LINK);
  if (program == NULL) give_up("changed", "");
  if (is_ours(program->path)) return true;
  programs_without_glibc++;
  note_question(thread);
  thread->ignores_stdin_query = ignores_stdin_query(thread, program->path);
  note_read(program);
  note_loader(thread, program->path);
  return false;
}

static bool keeps_file(enum action action) { return action == CHANGE || action == TOUCH || action == TRUNCATE; }

static void before_change(struct entry *entry) {
  note_examined(entry);
  note_target(entry);
}

void before_path_call(struct thread *thread) {
  const struct rule *rule = thread->rule;
  char name[PATH_MAX] = "";
  if (argument(thread, rule->path) != 0) read_name(thread, argument(thread, rule->path), name);
  int fd = rule->fd == 0 ? AT_FDCWD : (int)argument(thread, rule->fd);
  /* A file was noted when it was opened. */
  bool asks_about_open_file = *name == '\0' && (rule->action == FIND || rule->action == EXAMINE) && fd != AT_FDCWD;
  thread->first = thread->second = NULL;
  if (asks_about_open_file || !resolve_at(thread, fd, name, last_link_of(thread), &thread->first)) {
    if (rule->action == LINK) give_up("special-output", "");
    thread->rule = NULL;
    return;
  }
  struct entry *entry = thread->first;
  if (rule->action == EXAMINE && strcmp(name, OF_GLIBC) == 0) programs_without_glibc--;
  if (rule->action == EXAMINE) note_examined(entry);
  if (rule->action == READ_ATTRIBUTES && entry != NULL && entry->attributes == NULL && !entry->is_recreated)
    entry->attributes = state_of_attributes(entry->path);
  if (rule->action == OPEN) before_open(thread, entry);
  if (rule->action == EXECUTE) before_execute(thread, name, entry);
  /* Only an empty directory can be removed. */
  if (rule->action == LIST || rule->action == REMOVE) note_listed(entry);
  if (rule->action == CREATE || rule->action == REMOVE) note_target(entry);
  if (keeps_file(rule->action) || rule->second_path != 0) before_change(entry);
  if (rule->second_path == 0) return;
  note_read(entry); /* It may be read under its new name. */
  if (entry != NULL && !entry->is_replaced && has_type(&entry->now, S_IFREG)) note_chosen_time(entry);
  /* Only in a directory that the command has made are all files known. */
  if (entry != NULL && has_type(&entry->now, S_IFDIR) && entry->before.error != ENOENT) give_up("special-output", entry->path);
  read_name(thread, argument(thread, rule->second_path), name);
  resolve_at(thread, rule->second_fd == 0 ? AT_FDCWD : (int)argument(thread, rule->second_fd), name, KEEP_LINK, &thread->second);
  if (rule->action == RENAME && (argument(thread, rule->flags) & RENAME_EXCHANGE) != 0) give_up("special-output", name);
  note_listed(thread->second); /* Only an empty directory can be replaced. */
  note_target(thread->second);
}

/* The second time is that of the contents. Only `utimensat` can leave it to the kernel, and has its flags after it. */
static bool chooses_time(const struct thread *thread) {
  struct timespec times[2] = {{0}};
  uint64_t address = argument(thread, thread->rule->times);
  if (address != 0 && thread->rule->flags != 0) read_memory(thread, address, times, sizeof times);
  return address != 0 && times[1].tv_nsec != UTIME_NOW && times[1].tv_nsec != UTIME_OMIT;
}

/* Each entry is older than those below it, and so is moved before them. */
static void move_contents(const struct thread *thread, struct entry *entry) {
  if (entry == thread->first) return;
  move_contents(thread, entry->next);
  if (entry->now.error != 0 || !is_within(entry->path, thread->first->path)) return;
  const struct entry *known = latest_entry();
  struct entry *moved = resolve(thread->id, text("%s%s", thread->second->path, entry->path + strlen(thread->first->path)), KEEP_LINK);
  if (moved != known && moved == latest_entry()) moved->before = (struct sighting){.error = ENOENT, .link = ""};
  note_recreated(moved);
  moved->is_target = true;
  note_recreated(entry);
}

void after_path_call(struct thread *thread) {
  struct entry *entry = thread->first;
  enum action action = thread->rule->action;
  bool creates = action == CREATE || (action == OPEN && (open_flags(thread) & O_CREAT) != 0);
  bool is_unnamed = thread->rule->path == 0 || argument(thread, thread->rule->path) == 0 || action == LINK;
  /* A descriptor's file may have no name any longer. Any other file was created by somebody else since it was first seen. */
  if (entry == NULL || (entry->now.error != 0 && !entry->is_foreign && !creates && !is_unnamed)) give_up("changed", entry == NULL ? "" : entry->path);
  if (action == OPEN) after_open(thread, entry);
  if (action == CREATE || action == REMOVE || action == RENAME) note_recreated(entry);
  if (keeps_file(action) || action == LINK) note_modified(entry);
  if (action == TOUCH) entry->is_touched = true, entry->written = entry->now.stat.st_mtim;
  if (action == TOUCH && chooses_time(thread)) note_chosen_time(entry);
  if (action == TRUNCATE) entry->is_rewritten = true;
  if (action == RENAME || action == LINK) note_recreated(thread->second);
  if (action == RENAME && has_type(&thread->second->now, S_IFDIR)) move_contents(thread, latest_entry());
}
