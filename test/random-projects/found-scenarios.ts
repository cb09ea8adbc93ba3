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
