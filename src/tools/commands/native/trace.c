#include "trace.h"

#include <dirent.h>
#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../../../launcher/descriptors.h"
#include "../../../launcher/records/file-digests.h"
#include "../../../launcher/records/node-state.h"
#include "../../../launcher/text.h"
#include "../../../observer/supervisor.h"
#include "../../../observer/system-calls.h"
#include "calls.h"
#include "outcome.h"
#include "path-calls.h"
#include "reports.h"
#include "states.h"
#include "streams.h"
#include "threads.h"
#include "verdict.h"

/* A new thread may stop, and even end, before the tracer hears that it was started. */
static long started = 1, ended;
static double launchers_cpu_ms;
static bool has_inner_calls;

static const long OWN_OPTIONS = PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACEEXEC;
static const long CHILD_OPTIONS = PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK;

static double in_ms(struct timeval time) { return (double)time.tv_sec * 1e3 + (double)time.tv_usec / 1e3; }
static double cpu_ms_of(const struct rusage *usage) { return in_ms(usage->ru_utime) + in_ms(usage->ru_stime); }

/* What the command would take outside compiler calls if it were not traced. A stop costs it about half as much as the tracer. */
static double own_cpu_ms(const struct rusage *of_command) {
  struct rusage of_tracer = {0};
  getrusage(RUSAGE_SELF, &of_tracer);
  double ms = cpu_ms_of(of_command) - launchers_cpu_ms - in_ms(of_tracer.ru_stime) / 2;
  return ms < 0 ? 0 : ms;
}

static bool is_quick(void) { return command.is_quick || verdict->cpu_ms < COMMAND_CPU_MIN_MS; }

/*
 * A compiler call within a command goes to the node as usual. The node, a peer or the cache may then read the headers in its
 * place, so the node has to say what the call depends on. A launcher that becomes the compiler is observed like any program.
 */

/* The call may replace a file that the command has examined. */
static void begin_inner_call(void) {
  for (struct entry *entry = latest_entry(); entry != NULL; entry = entry->next) save_state(entry);
}

static int hex_value(char digit) { return digit <= '9' ? digit - '0' : digit - 'a' + 10; }

/* The answer is a JSON string of hexadecimal digits. Spec: src/tools/commands/inner-calls.ts */
static struct fields describe(const struct thread *launcher) {
  struct bytes json = {0}, bytes = {0};
  put_plain(&json, text("{\"tracer\":%d,\"launcher\":%d", getpid(), launcher->id));
  const char *answer = ask("command-inner-call", &json);
  if (answer == NULL || *answer != '"') give_up("inner-call", "");
  for (answer++; answer[0] != '\0' && answer[1] != '\0'; answer += 2) put_u8(&bytes, (uint8_t)(16 * hex_value(answer[0]) + hex_value(answer[1])));
  return (struct fields){bytes.at, bytes.at + bytes.length, false};
}

static void note_output(pid_t thread, const char *path) {
  const struct entry *known = latest_entry();
  struct entry *entry = resolve(thread, path, KEEP_LINK);
  if (entry != NULL && strcmp(entry->path, "/dev/null") == 0) return;
  note_recreated(entry);
  if (entry->now.error == 0 && !has_type(&entry->now, S_IFREG)) give_up("special-output", entry->path);
  if (entry != known && entry == latest_entry() && !is_below_new_directory(entry)) entry->is_compiler_output = true;
  if (entry->is_compiler_output && entry->now.error == 0 && !is_like_new_file(&entry->now)) give_up("special-output", entry->path);
  entry->is_target = true;
}

static void note_input(pid_t thread, const char *input) {
  struct entry *entry = resolve(thread, input + 1, FOLLOW_LINK);
  if (*input == 'n') note_listed(entry);
  if (*input != 'f' || entry == NULL || entry->is_modified || entry->is_foreign) return;
  note_examined(entry);
  /* The file is seen here only after the call has read it. */
  struct timespec changed = entry->before.stat.st_ctim;
  double changed_ms = (double)changed.tv_sec * 1e3 + (double)changed.tv_nsec / 1e6;
  if (has_type(&entry->before, S_IFREG) && changed_ms > command.began_ms) give_up("changed", entry->path);
}

/* Call this when a launcher has exited, before its parent hears of that. */
static void end_inner_call(const struct thread *launcher) {
  struct fields answer = describe(launcher);
  const char *subject = take_text(&answer);
  struct fields outputs = take_fields(&answer), inputs = take_fields(&answer), others = take_fields(&answer);
  if (!well_formed(&answer)) give_up("inner-call", subject);
  while (outputs.at < outputs.end && !outputs.bad) note_output(launcher->id, take_text(&outputs));
  while (inputs.at < inputs.end && !inputs.bad) note_input(launcher->id, take_text(&inputs));
  while (others.at < others.end && !others.bad) note_learned(take_text(&others));
}

/* The thread's parent hears of its end only when this has reaped it. */
static void handle_end(pid_t program, struct thread *thread) {
  siginfo_t end;
  struct rusage usage = {0};
  syscall(SYS_waitid, P_PID, thread->id, &end, WEXITED | WNOWAIT | __WALL, &usage);
  bool has_succeeded = end.si_code == CLD_EXITED && end.si_status == 0;
  ended++;
  if (thread->is_launcher) launchers_cpu_ms += cpu_ms_of(&usage), has_inner_calls = true;
  if (thread->id == program) {
    verdict->cpu_ms = own_cpu_ms(&usage);
    if (!has_succeeded) give_up("failed", "");
    /* A quick step is observed for the privacy of its outputs. Those of a compile have theirs anyway. */
    if (is_quick() && has_inner_calls) give_up("too-quick", "");
    if (ended != started) give_up("outlives", "");
    check_rings_closed();
  }
  if (end.si_code != CLD_EXITED && end.si_status != SIGPIPE) give_up("trouble", strsignal(end.si_status));
  if (thread->is_launcher || thread->id == program) release_cores();
  if (thread->is_launcher) end_inner_call(thread);
  if (thread->id == program) {
    report_outcome(verdict->cpu_ms, is_quick());
    _exit(0);
  }
  waitpid(thread->id, NULL, __WALL);
  forget_thread(thread);
}

/* A launcher's children are not traced. The node tells what they have read. */
static void handle_exec(struct thread *thread) {
  bool was_launcher = thread->is_launcher;
  thread->is_launcher = note_program(thread);
  if (thread->is_launcher) begin_inner_call();
  if (thread->is_launcher != was_launcher)
    ptrace(PTRACE_SETOPTIONS, thread->id, NULL, (void *)(OWN_OPTIONS | (thread->is_launcher ? 0 : CHILD_OPTIONS)));
}

/*
 * The kernel discards an ignored signal at once, unless there is a tracer. Then it makes `epoll_wait` and `sigtimedwait` fail.
 * Only x86-64 decides late enough whether to restart a call.
 */
static void restart_unless_handled(const struct thread *thread) {
#ifdef __x86_64__
  enum { ERESTARTNOHAND = 514 };
  struct user_regs_struct registers;
  if (ptrace(PTRACE_GETREGS, thread->id, NULL, &registers) < 0 || registers.rax != (unsigned long long)-EINTR) return;
  unsigned long long call = registers.orig_rax;
  registers.rax = (unsigned long long)-ERESTARTNOHAND;
  if (call == SYS_epoll_wait || call == SYS_epoll_pwait || call == SYS_rt_sigtimedwait) ptrace(PTRACE_SETREGS, thread->id, NULL, &registers);
#else
  (void)thread;
#endif
}

static void handle_stop(struct thread *thread, int status) {
  int event = status >> 8, signal = status & 0xff;
  bool is_call = signal == (SIGTRAP | 0x80);
  if (is_call) handle_call(thread);
  else if (event == PTRACE_EVENT_EXEC) handle_exec(thread);
  else if (event != 0 && event != PTRACE_EVENT_STOP) started++;
  else if (event == 0) restart_unless_handled(thread);
  bind_to_own_core(thread);
  if (event == PTRACE_EVENT_STOP && signal != SIGTRAP) ptrace(PTRACE_LISTEN, thread->id, NULL, NULL);
  else ptrace(PTRACE_SYSCALL, thread->id, NULL, (void *)(long)(is_call || event != 0 ? 0 : signal));
}

static bool attach(pid_t program) {
  return ptrace(PTRACE_SEIZE, program, NULL, (void *)(OWN_OPTIONS | CHILD_OPTIONS)) == 0 && ptrace(PTRACE_INTERRUPT, program, NULL, NULL) == 0;
}

static void follow_command(pid_t program) {
  before_leaving = release_cores;
  begin_hashing(COMMAND_HASHED_MAX_BYTES);
  for (;;) {
    siginfo_t change;
    set_waiting(true);
    int result = waitid(P_ALL, 0, &change, WEXITED | WSTOPPED | WNOWAIT | __WALL);
    set_waiting(false);
    if (result < 0) {
      if (errno != EINTR) return;
    } else if (change.si_code == CLD_TRAPPED || change.si_code == CLD_STOPPED) {
      handle_stop(thread_of(change.si_pid), change.si_status);
    } else {
      handle_end(program, thread_of(change.si_pid));
    }
  }
}

static void report_verdict(void) {
  struct rusage usage = {0};
  getrusage(RUSAGE_CHILDREN, &usage);
  if (verdict->reason[0] != '\0') report_run(verdict->reason, verdict->cause, verdict->cpu_ms < 0 ? cpu_ms_of(&usage) : verdict->cpu_ms);
}

/* It keeps only the last dump. */
static bool enter_empty_directory(const char *path) {
  mkdir(path, 0700);
  DIR *all = chdir(path) == 0 ? opendir(".") : NULL;
  for (struct dirent *entry; all != NULL && (entry = readdir(all)) != NULL;) unlink(entry->d_name);
  return all != NULL;
}

/*
 * make says "(core dumped)" only if its own child has dumped core, and that child is the supervisor. This keeps that dump small
 * and out of the way. False if it could replace the command's. See core(5): a program that receives dumps is told the limit, and
 * the kernel writes no file with less than a page.
 */
static bool prepare_core_dump(void) {
  const char *pattern = system_text("/proc/sys/kernel/core_pattern");
  bool is_file = *pattern != '|' && *pattern != '@';
  if (*pattern == '/' ? strstr(pattern, "%p") == NULL : is_file && !enter_empty_directory(in_state_directory(CORE_DUMPS_NAME))) return false;
  rlim_t bytes = is_file ? (rlim_t)sysconf(_SC_PAGESIZE) : 0;
  return setrlimit(RLIMIT_CORE, &(struct rlimit){bytes, bytes}) == 0;
}

/* make passes a signal on to its commands. The terminal sends its own to the whole process group. */
static bool is_from_make(const siginfo_t *received) { return received->si_pid == getppid(); }

void observe(void) {
  static const struct supervision SUPERVISION = {COMMAND_TRACER_NAME, attach, follow_command, report_verdict, is_from_make, prepare_core_dump};
  report_start();
  if (!CAN_OBSERVE || !share_verdict()) return;
  /* The tracer has none of the command's descriptors. */
  note_inherited_files();
  save_facts();
  start_tracer(&SUPERVISION);
}
