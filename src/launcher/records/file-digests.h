/* The digests of files, which all launchers share through a table on disk, so that each version of a file is read once. */
#pragma once

#include "../platform.h"

#include <sys/stat.h>

/* What shows that a file is unchanged. Where the node has a double, the number is rounded in the same way here. */
struct stamp {
  double dev;
  uint64_t ino;
  double size, mtime_ms, ctime_ms;
};

struct stamp stamp_of(const struct stat *file);

/* A round time may come from an image. Mirrors `isTimeOfKernel` in src/base/files/file-systems.ts. */
bool has_time_of_kernel(const struct stat *file);

/* What a stamp proves depends on this. Mirrors `fileSystemKind` in the same file. */
enum file_system { LIVE, MIXED, UNLISTED };

/* That of a file which has just shown `file`. Only Linux is asked. */
enum file_system file_system_of(int folder, const char *name, const struct stat *file);

/* Sets how much this process may read from now on. A child that has closed its descriptors must call it again. */
void begin_hashing(double max_bytes);

/* When an unchanged stamp proves that a file is unchanged. Any other number stands for one period in which that is believed. */
enum { WITH_TIME_OF_KERNEL = 0, WITH_ANY_TIME = 1 };

/* Gets the SHA-256 of the regular file that has just shown `stamp`. False if it has changed, or would take too long to read. */
bool find_digest(int folder, const char *name, const struct stamp *stamp, uint32_t period, unsigned char *digest);

/* Whether `find_digest` finds this one, on a device that the node has found trustworthy. */
bool has_digest(int folder, const char *name, const struct stat *file, const unsigned char *digest);
