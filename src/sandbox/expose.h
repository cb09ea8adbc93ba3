/*
 * Mounts the template's host directories into a sandbox. A masked directory is a subdirectory of those whose host
 * contents are hidden, so that the client's files can be placed there.
 */
#pragma once

#include "../launcher/platform.h"

/* Masks `path`, which must be inside an exposed directory, in all future sandboxes. */
int mask_folder(const char *path);

/* Whether the kernel allows the overlay mounts that masking needs. */
int can_mask(void);

/* Mounts an empty tmpfs directory on each masked path, with the same limits as the sandbox's root. */
int mount_masked(const char *root, const char *disk_options);

/* Mounts all exposed paths into a sandbox's root. */
int expose_all(const char *root);
