/* hgbuild's own options on the command line of a single compile. */
#pragma once

#include "platform.h"

/* Counts the leading options that just set an environment variable. Any other option is left to Node. */
size_t count_options(char *const *args);
const char *option_variable(const char *option);
const char *option_value(const char *option);

/* Skips `--`, and all leading options but `--target`, `--help` and `--version`. */
char **after_options(char **args);

/* A variable's value, from one of the leading options or from the environment; NULL if it is not set. */
const char *option_setting(const char *variable, char **args);

/*
 * Whether hgbuild's own `--target=arm64` follows the compiler. Node handles it and runs us again without it. After
 * clang, the option belongs to clang.
 */
bool names_target(char *const *args);

/*
 * Whether to report where the compile ran. Only for interactive use, because `CC="hgbuild gcc" ./configure` treats
 * stderr output as a warning: with `cc` or `c++`, with -v, or on a terminal. Inside a build, the summary reports it
 * instead.
 */
bool announces_place(const char *tool);
