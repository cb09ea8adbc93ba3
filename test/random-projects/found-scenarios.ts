import { FINE_GRANULE_MS, TIMESTAMP_GRANULE_MS } from '../../src/base/files/settled.ts'
import type { Scenario } from './scenario.ts'
import { slips } from './slips.ts'

/** What once ended otherwise under `hgbuild`, in the fewest steps that show it. */
export const FOUND_SCENARIOS: Readonly<Record<string, Scenario>> = {
  'a program made straight from a source, beside the object of the same name': scenario(
    { 'list.c': 'int list;\n#ifdef SELFTEST\nint main(void) { return list; }\n#endif\n' },
    ['$GRID gcc -c list.c', '$GRID gcc -DSELFTEST list.c -o selftest'],
  ),
  'an assembler macro that puts its .incbin together, when what it reads has changed': scenario(
    { 'a.S': '.macro take what\n.inc\\what "a.bin"\n.endm\ntake bin\n', 'a.bin': 'first' },
    ['$GRID gcc -c a.S', 'printf other >a.bin; $GRID gcc -c a.S'],
  ),
  // Until files have settled, the node reads them again for each call. A launcher's check counts only in unchanged directories.
  'a settled header that is edited without a change of its size or modification time': scenario(
    { 'a.c': '#include "include/limit.h"\nint limit = LIMIT;\n', 'include/limit.h': '#define LIMIT 1\n' },
    [
      `touch -r a.c include/limit.h; sleep ${(TIMESTAMP_GRANULE_MS + FINE_GRANULE_MS) / 1000}; $GRID clang -MD -c a.c`,
      '$GRID clang -MD -c a.c',
      "echo '#define LIMIT 2' >include/limit.h; touch -r a.c include/limit.h; $GRID clang -MD -c a.c",
    ],
  ),
  'mistyped calls': scenario({}, slips('gcc')),
  'a source, a header and a response file that are named pipes': scenario(
    { 'a.c': '#include "pipe.c"\n', 'b.c': '' },
    [
      ['static int unused;', 'pipe.c'],
      ['static int unused;', 'a.c'],
      ['b.c', '@pipe.c'],
    ].map(
      ([text, input]) =>
        `mkfifo pipe.c; echo '${text}' >pipe.c & $GRID timeout 60 clang -Wall -c ${input}; echo $?; rm pipe.c`,
    ),
  ),
}

function scenario(files: Readonly<Record<string, string>>, steps: readonly string[]): Scenario {
  return { files: new Map(Object.entries(files)), links: new Map(), steps }
}
