#include "facts.h"

#include <string.h>

#include "reports.h"
#include "states.h"

static const char FACTS[] = "twschd";
static bool is_noted[sizeof FACTS];
static struct bytes facts, learned;

void save_facts(void) {
  for (const char *kind = FACTS; *kind != '\0'; kind++) {
    const char name[] = {*kind, '\0'}, *state = state_of(name);
    put_member(&facts, name, state == NULL ? "" : state);
  }
}

void note_fact(char kind) {
  bool *noted = &is_noted[strchr(FACTS, kind) - FACTS];
  if (!*noted) note_learned((char[]){kind, '\0'});
  *noted = true;
}

void note_learned(const char *item) { put_quoted(&learned, item); }

void put_facts(struct bytes *json) {
  put_items(json, "learned", &learned, "[]");
  put_items(json, "facts", &facts, "{}");
}
