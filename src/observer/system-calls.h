/* Traces a program, and logs the system calls that matter. Both `observe` and the sandbox use it. */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/types.h>

/* The AUDIT_ARCH_ value of the calls that can be observed, or 0 if none can. */
#if defined(__LP64__) && defined(__x86_64__)
#define OWN_ARCHITECTURE 0xc000003eU
#elif defined(__LP64__) && defined(__aarch64__)
#define OWN_ARCHITECTURE 0xc00000b7U
#else
#define OWN_ARCHITECTURE 0
#endif
#define CAN_OBSERVE (OWN_ARCHITECTURE != 0)

/* `struct ptrace_syscall_info`, which the C libraries name differently. */
struct stop {
  uint8_t operation;
  uint32_t architecture;
  uint64_t instruction, stack;
  union {
    struct {
      uint64_t number, args[6];
    };
    int64_t result;
  };
};
enum { GET_SYSCALL_INFO = 0x420e, BEFORE_CALL = 1, AFTER_CALL = 2 };

/* TCGETS2, which `isatty` uses since glibc 2.42. */
#define GET_TERMINAL 0x802c542aU

/* Stops this process and its descendants for the tracer at every call that is not known to be harmless. */
bool filter_calls(void);

/* Keeps the log short, for a reader that needs only the first of equal records. It then ends with the files left behind. */
void omit_repeated_records(void);

/* Starts to trace `program` and its future descendants. */
bool attach_to(pid_t program);

/*
 * Logs their calls until the last one has ended, because filtered calls would fail without a tracer. Unless the program
 * has called `filter_calls`, it is stopped at every call. Returns the program's wait status.
 */
int follow(pid_t program, FILE *log, bool is_filtered);
