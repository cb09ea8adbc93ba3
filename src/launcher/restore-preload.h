/* Brings a build's preload library back after a program that ran without it, such as a task runner written in Go. */
#pragma once

#include "platform.h"

/* Adds the library to LD_PRELOAD if this build tool can load it. Returns false if the tool still needs the wrappers in PATH. */
bool restore_preload(const char *tool);

/* Does the same if the program is a script, whose interpreter may go on to start a compiler. */
void restore_preload_for_script(const char *program);
