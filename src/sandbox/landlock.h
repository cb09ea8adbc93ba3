/*
 * Restricts the files of a compile that has no namespaces. Landlock needs no privileges, and Docker's default seccomp
 * profile allows it. Source: landlock(7).
 */
#pragma once

#include "../launcher/platform.h"

/* The kernel's Landlock ABI version, or 0 if it has none or a filter refuses the call. */
int landlock_version(void);

/*
 * From now on, this process may read only installed programs, libraries and headers, and write only below its working
 * directory. Requires PR_SET_NO_NEW_PRIVS. Does nothing without Landlock.
 */
int restrict_files(void);
