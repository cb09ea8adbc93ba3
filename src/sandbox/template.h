/*
 * The template holds all host paths that sandboxes see. They are bind-mounted read-only once, and from there into each
 * sandbox. It is rebuilt when the host changes, because a removed or replaced path would go stale or break new
 * sandboxes.
 */
#pragma once

#include "../launcher/platform.h"

/* The devices that sandboxes see. */
extern const char *const DEVICES[];

/* The paths in the template, NULL-terminated. */
extern char *exposed[];

/* The extra paths that the node has asked to expose, NULL-terminated. */
extern char *requested[];

/*
 * The files and symlinks of a shipped toolchain, NULL-terminated. If set, the template holds these and no host
 * directory. Each is two strings: `F` and a path, then the host's file to mount there; or `L` and a path, then a target.
 */
extern char **shipped_entries;

/* Increases with each rebuild; 0 while there is no usable template. */
extern uint32_t template_number;

int is_within(const char *path, const char *folder);

/* Begins to watch for host mounts that change what sandboxes should see. */
void watch_mounts(void);

/* Creates the missing parent directories of `path`. */
int make_parents(char *path);

/* Binds `path` under `from` to the same path under `to`. Returns 1 if it does not exist. */
int expose_below(const char *from, const char *to, const char *path);

/* Builds a new template. Existing sandboxes keep their mounts from the old one. */
int make_template(void);

/* Exposes `path`, if it exists, in all future sandboxes. */
int request_exposure(const char *path);

/* Whether the template still matches the host. Checked for each compile; takes tens of microseconds. */
int is_template_current(void);
