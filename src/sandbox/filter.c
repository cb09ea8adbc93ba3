#include "filter.h"

#include <errno.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#if defined(__x86_64__)
#define FILTER_ARCH AUDIT_ARCH_X86_64
#elif defined(__aarch64__)
#define FILTER_ARCH AUDIT_ARCH_AARCH64
#elif defined(__arm__)
#define FILTER_ARCH AUDIT_ARCH_ARM
#elif defined(__riscv) && __riscv_xlen == 64
#define FILTER_ARCH AUDIT_ARCH_RISCV64
#endif

#ifdef FILTER_ARCH
/* clang-format off */
static const int REFUSED_CALLS[] = {
#ifdef SYS_socket
  SYS_socket, SYS_socketpair, SYS_connect, SYS_bind, SYS_listen,
#endif
#ifdef SYS_shmget /* Segments would outlive the run. */
  SYS_shmget, SYS_semget, SYS_msgget, SYS_mq_open,
#endif
  SYS_process_vm_writev, SYS_kcmp,
  SYS_add_key, SYS_request_key, SYS_keyctl,
  SYS_bpf, SYS_perf_event_open, SYS_userfaultfd, SYS_fanotify_init,
  SYS_io_setup, SYS_name_to_handle_at, SYS_open_by_handle_at,
  SYS_init_module, SYS_finit_module, SYS_delete_module, SYS_kexec_load, SYS_reboot, SYS_swapon, SYS_swapoff, SYS_acct,
  SYS_quotactl, SYS_setns, SYS_personality,
#ifdef SYS_io_uring_setup
  SYS_io_uring_setup, SYS_io_uring_enter, SYS_io_uring_register,
#endif
};
/* clang-format on */

#define REFUSED_COUNT (sizeof REFUSED_CALLS / sizeof REFUSED_CALLS[0])

static const int TRACING_CALLS[] = {SYS_ptrace, SYS_process_vm_readv};

/* Takes at most REFUSED_COUNT calls. */
static int refuse(const int *calls, size_t count) {
  struct sock_filter code[REFUSED_COUNT + 7], *next = code;
  *next++ = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, arch));
  *next++ = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, FILTER_ARCH, 0, (uint8_t)(count + 3)); /* A foreign ABI. */
  *next++ = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr));
  *next++ = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, 0x40000000, (uint8_t)(count + 1), 0); /* x32. */
  for (size_t index = 0; index < count; index += 1)
    *next++ = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, (uint32_t)calls[index], (uint8_t)(count - index), 0);
  *next++ = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
  *next++ = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EPERM);
  struct sock_fprog program = {.len = (unsigned short)(next - code), .filter = code};
  if (prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program, 0, 0) != 0 && errno != EINVAL) return -1; /* EINVAL: no seccomp. */
  return 0;
}

int filter_system_calls(void) { return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ? -1 : refuse(REFUSED_CALLS, REFUSED_COUNT); }
int forbid_tracing(void) { return refuse(TRACING_CALLS, sizeof TRACING_CALLS / sizeof TRACING_CALLS[0]); }
#else
int filter_system_calls(void) { return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); }
int forbid_tracing(void) { return 0; }
#endif
