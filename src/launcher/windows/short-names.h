/* Expands 8.3 names. With ninja, CMake shortens a path that has a space: C:\PROGRA~1\LLVM\bin\CLANG_~1.EXE. */
#pragma once

#include "../platform.h"

/*
 * The path with the long name of its file, or the same pointer if it has that already. The directory keeps its spelling,
 * from which compilers derive the paths of their headers.
 */
char *with_long_name(char *path);
