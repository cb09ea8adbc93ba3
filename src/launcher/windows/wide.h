/* Converts between Windows' UTF-16 and the UTF-8 of the launcher and the agent. */
#pragma once

#include "../platform.h"

#include <wchar.h>

/* Both return a new string, never NULL. `narrow` clears `is_valid`, if given, when the input is not valid Unicode. */
wchar_t *wide(const char *string);
char *narrow(const wchar_t *string, bool *is_valid);

/* Compares file or variable names, ignoring case and the direction of slashes. */
bool same_name(const char *one, const char *other);

/* The value of an environment variable; NULL if it is unset or empty. */
char *variable(const char *name);
void set_variable(const char *name, const char *value);
