#include "facts.h"

#include <string.h>

#include "reports.h"
#include "states.h"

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
