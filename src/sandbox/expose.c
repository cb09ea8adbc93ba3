#include "expose.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include "template.h"

/* Mirrors MASKED_MAX in limits.ts. */
#define MASKED_MAX 64

static char *masked[MASKED_MAX + 1];

/* The exposed directory that contains `path`, or NULL. */
static const char *exposed_around(const char *path) {
  for (char **folder = exposed; *folder != NULL; folder += 1)
    if (strcmp(path, *folder) != 0 && is_within(path, *folder)) return *folder;
  return NULL;
}

/*
 * Also numbers the newest stub layer. Each masked directory adds a layer, because sandboxes may still use the previous
 * one.
 */
static int masked_count(void) {
  int count = 0;
  while (masked[count] != NULL) count += 1;
  return count;
}

/* Creates a mount point for every masked directory under /stubs/<layer>. */
static int make_stubs(int layer) {
  for (char **folder = masked; *folder != NULL; folder += 1) {
    char stub[PATH_MAX];
    if (snprintf(stub, sizeof stub, "/stubs/%d%s/", layer, *folder) >= (int)sizeof stub) return errno = ENAMETOOLONG, -1;
    if (make_parents(stub) != 0) return -1;
  }
  return 0;
}

/*
 * Mounts the host directory `around` at `target`, overlaid with the newest stubs to supply mount points that the host
 * may lack. Overlays cache directory lookups, so each sandbox gets its own.
 */
static int mount_overlay(const char *around, const char *target) {
  char options[3 * PATH_MAX];
  snprintf(options, sizeof options, "lowerdir=/stubs/%d%s:/host%s", masked_count(), around, around);
  return mount("hybridgrid", target, "overlay", MS_RDONLY | MS_NOSUID | MS_NODEV, options);
}

int mask_folder(const char *path) {
  const char *around = exposed_around(path);
  int count = masked_count();
  for (int index = 0; index < count; index += 1)
    if (strcmp(path, masked[index]) == 0) return 0;
  if (around == NULL || count == MASKED_MAX) return errno = around == NULL ? ENOENT : E2BIG, -1;
  if ((masked[count] = strdup(path)) == NULL) return -1;
  if (make_stubs(count + 1) == 0 && mount_overlay(around, "/own") == 0) return umount2("/own", MNT_DETACH);
  masked[count] = NULL;
  return -1;
}

int can_mask(void) {
  if (mkdir("/stubs/0", 0755) != 0) return 0;
  if (mount("hybridgrid", "/own", "overlay", MS_RDONLY, "lowerdir=/stubs/0:/template") != 0) return 0;
  return umount2("/own", MNT_DETACH) == 0;
}

int mount_masked(const char *root, const char *disk_options) {
  if (masked[0] == NULL) return 0;
  if (mount("hybridgrid", "/own", "tmpfs", MS_NOSUID | MS_NODEV | MS_NOEXEC, disk_options) != 0) return -1;
  for (int index = 0; masked[index] != NULL; index += 1) {
    char own[32], target[PATH_MAX];
    snprintf(own, sizeof own, "/own/%d", index);
    if (snprintf(target, sizeof target, "%s%s", root, masked[index]) >= (int)sizeof target) return errno = ENAMETOOLONG, -1;
    if (mkdir(own, 0777) != 0 || mount(own, target, NULL, MS_BIND, NULL) != 0) return -1;
  }
  return 0;
}

static int expose_in_sandbox(const char *root, const char *path) {
  int holds_masked = 0;
  for (char **folder = masked; *folder != NULL; folder += 1) holds_masked |= is_within(*folder, path);
  if (!holds_masked) return expose_below("/template", root, path);
  char target[PATH_MAX];
  if (snprintf(target, sizeof target, "%s%s/", root, path) >= (int)sizeof target) return errno = ENAMETOOLONG, -1;
  return make_parents(target) == 0 ? mount_overlay(path, target) : -1;
}

int expose_all(const char *root) {
  for (const char *const *path = DEVICES; *path != NULL; path += 1)
    if (expose_below("/template", root, *path) < 0) return -1;
  for (char **path = exposed; *path != NULL; path += 1)
    if (expose_in_sandbox(root, *path) != 0) return -1;
  return 0;
}
