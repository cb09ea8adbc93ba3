#define _GNU_SOURCE
#include "tracer.h"

#include <errno.h>
#include <signal.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

#include "system-calls.h"

bool attach_to(pid_t program) {
  const long options = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK |
                       PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC;
  return ptrace(PTRACE_SEIZE, program, NULL, (void *)options) == 0;
}

int follow(pid_t program, FILE *log, bool is_filtered) {
  int ended = 0;
  for (;;) {
    int status;
    pid_t thread = waitpid(-1, &status, __WALL);
    if (thread < 0 && errno != EINTR) return ended;
    if (thread == program) ended = status;
    if (thread < 0 || !WIFSTOPPED(status)) continue;
    int event = status >> 16, signal = WSTOPSIG(status);
    bool is_call = event == PTRACE_EVENT_SECCOMP || signal == (SIGTRAP | 0x80);
    /* If `exec` fails, the macro's code goes on and needs the tracer for its traps. So it is released late if possible. */
    bool starts_program = is_call ? record_call(log, program, thread) : event == PTRACE_EVENT_EXEC;
    bool is_released = starts_program && !is_filtered && is_of_macro(program, thread);
    bool is_suspended = event == PTRACE_EVENT_STOP && signal != SIGTRAP;
    if (is_call || event != 0 || (signal == SIGSEGV && record_import(log, thread))) signal = 0;
    if (is_released) ptrace(PTRACE_DETACH, thread, NULL, NULL);
    else if (is_suspended) ptrace(PTRACE_LISTEN, thread, NULL, NULL);
    else ptrace(is_filtered ? PTRACE_CONT : PTRACE_SYSCALL, thread, NULL, (void *)(long)signal);
  }
}
