#include "../local-slot.h"

#include "../platform.h"

#include <string.h>
#include <windows.h>

#include "../constants.h"
#include "../fallback.h"
#include "../text.h"
#include "agent-pipe.h"
#include "wide.h"

/* A slot is a named mutex, which Windows releases when this process exits. */
bool take_local_slot(char *const *args) {
  static bool may_run;
  HANDLE slots[MAXIMUM_WAIT_OBJECTS];
  SYSTEM_INFO machine;
  DWORD count = 0;
  if (may_run || needs_no_slot(args)) return true;
  GetSystemInfo(&machine);
  while (count < machine.dwNumberOfProcessors + LOCAL_SLOTS_EXTRA && count < MAXIMUM_WAIT_OBJECTS - 1) {
    wchar_t *name = wide(text("Local\\hybridgrid-slot-%lu", (unsigned long)count));
    slots[count] = CreateMutexW(NULL, FALSE, name);
    if (slots[count] == NULL) return true;
    count++;
  }
  DWORD events = count;
  if (is_agent_connected()) slots[events++] = agent_read_event();
  may_run = WaitForMultipleObjects(events, slots, FALSE, LOCAL_PATIENCE_MS) != WAIT_OBJECT_0 + count;
  while (!may_run && count > 0) CloseHandle(slots[--count]);
  return may_run;
}
