#include "core-dumps.h"

#include <dirent.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "../../../launcher/descriptors.h"
#include "../../../launcher/records/node-state.h"

/* It keeps only the last dump. */
static bool enter_empty_directory(const char *path) {
  mkdir(path, 0700);
  DIR *all = chdir(path) == 0 ? opendir(".") : NULL;
  for (struct dirent *entry; all != NULL && (entry = readdir(all)) != NULL;) unlink(entry->d_name);
  return all != NULL;
}

/* See core(5). A program that receives dumps is told the limit, and the kernel writes no file with less than a page. */
bool prepare_core_dump(void) {
  const char *pattern = system_text("/proc/sys/kernel/core_pattern");
  bool is_file = *pattern != '|' && *pattern != '@';
  if (*pattern == '/' ? strstr(pattern, "%p") == NULL : is_file && !enter_empty_directory(in_state_directory(CORE_DUMPS_NAME))) return false;
  rlim_t bytes = is_file ? (rlim_t)sysconf(_SC_PAGESIZE) : 0;
  return setrlimit(RLIMIT_CORE, &(struct rlimit){bytes, bytes}) == 0;
}
