/*
 * The parent of an observed program and of its tracer. It reaps both, because an orphan stays a zombie in a container whose
 * first process never waits. The tracer cannot be that parent itself: it has to stay for as long as a daemon is traced.
 */
#pragma once

#include <signal.h>
#include <stdbool.h>
#include <sys/types.h>

struct supervision {
  /* The tracer's name in /proc. */
  const char *name;
  /* These two run in the tracer, which has no open file. The program starts when `attach` has returned. */
  bool (*attach)(pid_t program);
  void (*follow)(pid_t program);
  /* Runs in the supervisor when both children have ended, unless it is NULL. */
  void (*ended)(void);
  /* Whether a signal has reached only the supervisor. If this is NULL, each one is passed on unless the program ends soon. */
  bool (*is_for_program)(const siginfo_t *received);
  /* Whether the supervisor may dump core as the program has, without replacing the program's file. If this is NULL, it does not. */
  bool (*may_dump_core)(void);
};

/*
 * Returns only in the process that is to become the program, and says whether that is traced. The calling process becomes
 * the supervisor, and ends as the program does. If it leads a process group, as ninja's commands do, the program leads a new one.
 */
bool start_tracer(const struct supervision *supervision);
