import type { SimRandom } from '../sim/random.ts'

/** Each is a correct call's arguments, and the same with a typing mistake. */
const SLIPS = [
  ['./a.c ./b.c -o a', './a.c ./b.c -o a.c'],
  ['a.c b.c -o b', 'a.c b.c -o here/b.c'],
  ['a.c b.c -o a', 'a.c b.c -o link.c'],
  ['-c link.c -o a.o', '-c link.c -o a.c'],
  ['-c a.c -o here/a.o', '-c a.c -o here/a.c'],
  ['-c a.c -MD -MF a.d', '-c a.c -MD -MF absent/a.d'],
  ['-c a.c b.c', '-c a.c ./a.c'],
  ['a.c b.c -o a', 'a.c ./a.c -o a 2>/dev/null'], // The linker names temporary objects.
  ['a.c b.c -o a', 'a.c b.c -o absent/a'],
  ['-c b.c -o b.o', '-c b.c -o here'],
] as const

/** Shell lines in which a user mistypes a call, each in a directory of its own. */
export function slips(compiler: string): readonly string[] {
  const sources = "echo 'int b(void); int main(void) { return b(); }' >a.c; echo 'int b(void) { return 0; }' >b.c"
  return SLIPS.map(
    ([right, wrong], at) =>
      `(mkdir slip${at}; cd slip${at}; ${sources}; ln -s . here; ln -s a.c link.c; $GRID ${compiler} ${right}; $GRID ${compiler} ${wrong})`,
  )
}

/** A slip for about every third project. */
export function drawSlips(random: SimRandom, compiler: string): readonly string[] {
  return random.float() < 0.3 ? [random.pick(slips(compiler))] : []
}
