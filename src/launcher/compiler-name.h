/* Recognizes compilers by name. Mirrored in src/base/programs/compiler-name.ts. */
#pragma once

#include "platform.h"

/* Whether this is a compiler's name: gcc, aarch64-linux-gnu-g++-12, /usr/bin/clang-14, gcc.exe. */
bool looks_like_compiler(const char *arg);

/* Whether the node serves calls of this program: a compiler, or a tool such as clang-tidy. */
bool is_served(const char *path);

/* Whether it is a build tool whose wrapper preloads our library, such as cargo. */
bool is_wrapped_build_tool(const char *path);

/* Whether it is make, ninja or another implementation of one of them. */
bool runs_commands(const char *path);

/* Whether this is `WRAPPER rustc …`, which cargo passes to RUSTC_WRAPPER if there is a wrapper for the workspace too. */
bool is_workspace_wrapper(char *const *argv);

/* Whether it is a compiler for another language than C and C++. */
bool is_other_compiler(const char *arg);

/* Whether a compiler's name begins with a target triple: arm-linux-gcc, but not gen-cc or idl-to-c++. */
bool has_target_triple(const char *arg);

/* Whether a driver's relative path may show in its outputs: with -no-canonical-prefixes, which a response file may hold. */
bool may_stay_relative(char *const *argv);
