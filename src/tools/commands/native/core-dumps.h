/* make says "(core dumped)" only if its own child has dumped core, and that child is the supervisor. */
#ifndef HG_CORE_DUMPS_H
#define HG_CORE_DUMPS_H

#include "command.h"

/* Keeps this process's core dump small and out of the way. False if it could replace the command's. */
bool prepare_core_dump(void);

#endif
