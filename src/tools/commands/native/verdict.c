#include "verdict.h"

#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "reports.h"
#include "states.h"

struct verdict *verdict;
void (*before_leaving)(void);

bool share_verdict(void) {
  verdict = mmap(NULL, sizeof *verdict, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (verdict != MAP_FAILED) verdict->cpu_ms = -1;
  return verdict != MAP_FAILED;
}

void give_up(const char *reason, const char *cause) {
  snprintf(verdict->cause, sizeof verdict->cause, "%s", cause);
  snprintf(verdict->reason, sizeof verdict->reason, "%s", reason);
  if (before_leaving != NULL) before_leaving();
  _exit(0);
}

static const char FACTS[] = "twschd";
static struct bytes facts, learned, noted;

void save_facts(void) {
  for (const char *kind = FACTS; *kind != '\0'; kind++) {
    const char name[] = {*kind, '\0'}, *state = state_of(name);
    put_member(&facts, name, state == NULL ? "" : state);
  }
}

void note_fact(const char *input) {
  const char **inputs = (const char **)(void *)noted.at;
  for (size_t i = 0; i < noted.length / sizeof *inputs; i++)
    if (strcmp(inputs[i], input) == 0) return;
  put(&noted, &input, sizeof input);
  note_learned(input);
}

void note_learned(const char *item) { put_quoted(&learned, item); }

void put_facts(struct bytes *json) {
  put_items(json, "learned", &learned, "[]");
  put_items(json, "facts", &facts, "{}");
}
