/*
 * Stands in for cc1plus. For a source with a record, it sleeps for the recorded time and tells the assembler the size
 * of the object. Everything else, including -M, goes to the real program.
 */
#include "filler.h"

#include <limits.h>

struct call {
  const char *input, *output, *dependency_file, *target;
  int preprocesses, only_lists, variant;
};

static struct call parse(char **argv) {
  struct call call = {.input = "", .output = "-", .target = "object.o"};
  for (char **at = argv + 1; *at != NULL; at++) {
    const char *arg = *at;
    if (!strcmp(arg, "-E")) call.preprocesses = 1;
    else if (!strcmp(arg, "-M") || !strcmp(arg, "-MM")) call.only_lists = 1;
    else if (*arg != '-' && (has_extension(arg, ".cpp") || has_extension(arg, ".ii"))) call.input = arg;
    else if (sscanf(arg, "-ftemplate-depth=%d", &call.variant) == 1 || at[1] == NULL) continue;
    else if (!strcmp(arg, "-o")) call.output = *++at;
    else if (!strcmp(arg, "-MD") || !strcmp(arg, "-MMD") || !strcmp(arg, "-MF")) call.dependency_file = *++at;
    else if (!strcmp(arg, "-MT") || !strcmp(arg, "-MQ")) call.target = *++at;
    else if (!strncmp(arg, "-dump", 5)) at++;
  }
  return call;
}

/* Tries each suffix of the source's path, because workers put sources into directories of their own. */
static FILE *open_record(const char *input) {
  char named[1024], path[PATH_MAX];
  FILE *preprocessed = has_extension(input, ".ii") ? fopen(input, "re") : NULL;
  if (preprocessed != NULL && fscanf(preprocessed, "# %*d \"%1023[^\"]", named) == 1) input = named;
  for (; input != NULL && *input != '\0'; input = strchr(input + 1, '/')) {
    snprintf(path, sizeof path, DATA "/records/%s", input);
    FILE *record = fopen(path, "re");
    if (record != NULL) return record;
  }
  return NULL;
}

/* The machine counts this process as running for as long as it holds its marker file open. */
static void use_cpu(const char *stage, int id, double ms) {
  char marker[PATH_MAX];
  snprintf(marker, sizeof marker, DATA "/machine/running/%s-%d", stage, id);
  if (open(marker, O_RDONLY) < 0) abort();
  double end_ms = cpu_clock_ms() + ms / machine()->speed;
  for (double left_ms; (left_ms = end_ms - cpu_clock_ms()) > 1;) usleep(1000 * left_ms);
}

static void write_dependencies(const struct call *call, FILE *record) {
  FILE *file = create(call->dependency_file);
  char chunk[65536];
  fprintf(file, "%s: ", call->target);
  for (size_t bytes; (bytes = fread(chunk, 1, sizeof chunk, record)) > 0;) fwrite(chunk, 1, bytes, file);
}

int main(int argc, char **argv) {
  (void)argc;
  struct call call = parse(argv);
  /* Only distcc passes preprocessed text on without reading it. */
  int needs_real = call.only_lists || (call.preprocesses && getenv("DISTCC_HOSTS") == NULL);
  FILE *record = needs_real ? NULL : open_record(call.input);
  if (record == NULL) return execv(DATA "/cc1plus", argv);
  int id, compile_ms, object_bytes, preprocess_ms, preprocessed_bytes;
  if (fscanf(record, "%d %d %d %d %d\n", &id, &compile_ms, &object_bytes, &preprocess_ms, &preprocessed_bytes) != 5) abort();
  FILE *output = create(call.output);
  if (call.preprocesses) {
    use_cpu("preprocess", id, preprocess_ms);
    fprintf(output, "# 0 \"%s\"\n", call.input);
    write_filler(output, id, preprocessed_bytes);
  } else {
    use_cpu("compile", id, compile_ms);
    fprintf(output, OBJECT_LINE, id, call.variant, object_bytes);
  }
  if (call.dependency_file != NULL) write_dependencies(&call, record);
  return fflush(NULL);
}
