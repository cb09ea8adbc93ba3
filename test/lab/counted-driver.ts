import { execFileSync } from 'node:child_process'
import { mkdirSync, statSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'

const SOURCE = `#include <fcntl.h>
#include <unistd.h>
int main(int argc, char **argv) {
  int log = open(LOG, O_WRONLY | O_APPEND | O_CLOEXEC);
  if (log >= 0 && write(log, ".", 1) != 1) return 127;
  argv[0] = DRIVER;
  execv(DRIVER, argv);
  return 127;
}
`

/** Builds a program at `path` that becomes `driver`. Returns a function that counts how often it runs during some work. */
export function countedDriver(
  path: string,
  driver: string,
  log: string,
): (work: () => Promise<unknown>) => Promise<number> {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(log, '')
  execFileSync('gcc', [`-DLOG="${log}"`, `-DDRIVER="${driver}"`, '-x', 'c', '-', '-o', path], { input: SOURCE })
  return async (work) => {
    const before = statSync(log).size
    await work()
    return statSync(log).size - before
  }
}
