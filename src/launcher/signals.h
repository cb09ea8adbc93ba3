/* Signal handling. Signals are unblocked only while the launcher waits, so handlers always see consistent state. */
#pragma once

#include "platform.h"

#ifndef _WIN32
#include <poll.h>
#include <signal.h>

/* Installs handlers that run `clean_up` before a signal terminates the launcher. */
void install_signal_handlers(void (*clean_up)(void));

/* Installs a handler that forwards signals to the build. */
void forward_signals(void (*to_build)(int signal));

/* Has Ctrl-Z call `notify` with SIGTSTP before it stops the launcher, and with SIGCONT when the launcher is resumed. */
void notify_of_suspension(void (*notify)(int signal));

/* Whether our process group has the terminal. Mirrors inForeground in src/cli/nodes/processes.ts. */
bool in_foreground(void);

/* `poll` with signals unblocked. */
int wait_for(struct pollfd *fds, nfds_t count, int timeout_ms);

/* Becomes readable when a child exits; `drain_child_ended` drains it. */
int child_ended_fd(void);
void drain_child_ended(void);

/* The signal mask that the launcher inherited. */
const sigset_t *inherited_mask(void);

/* Restores the inherited handlers and mask before exec. */
void restore_signals(void);

_Noreturn void die_by_signal(int signal);
#endif

/* Put these around a call that may block, so that signals can interrupt it and still clean up. */
void unblock_signals(void);
void block_signals(void);
