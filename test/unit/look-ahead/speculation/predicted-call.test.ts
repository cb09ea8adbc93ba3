import assert from 'node:assert/strict'
import { test } from 'node:test'
import { UNKNOWN } from '../../../../src/look-ahead/speculation/build-files/build-file.ts'
import { predictedCall, unwrappedCall } from '../../../../src/look-ahead/speculation/predicted-call.ts'

/** `SOURCE OUTPUT: WORDS`, with `?` for an unknown word. */
function line(text: string) {
  const [source = '', output = '', ...words] = text.split(/:? /)
  return { source, output, words: words.map((word) => (word === '?' ? UNKNOWN : word)) }
}

const CASES: readonly (readonly [what: string, listed: string, call: string, other: string, predicted?: string])[] = [
  [
    'an exact listing is taken as it is',
    'a.c a.o: /usr/bin/cc -DA -c a.c -o a.o',
    'a.c a.o: cc -DA -c a.c -o a.o',
    'x/b.c b.o: /usr/bin/cc -DB -g -c x/b.c -o b.o',
    'cc -DB -g -c x/b.c -o b.o',
  ],
  [
    "libtool's changes are repeated in another directory and with other options",
    'a.c la-a.lo: sh libtool --mode=compile cc -DA -O2 -MT la-a.lo -MF .deps/la-a.Tpo -c -o la-a.lo ?',
    'a.c .libs/la-a.o: cc -DA -O2 -MT la-a.lo -MF .deps/la-a.Tpo -c a.c -fPIC -o .libs/la-a.o',
    'x/b.c x/lu-b.lo: sh libtool --mode=compile cc -DB -O2 -MT x/lu-b.lo -MF x/.deps/lu-b.Tpo -c -o x/lu-b.lo ?',
    'cc -DB -O2 -MT x/lu-b.lo -MF x/.deps/lu-b.Tpo -c x/b.c -fPIC -o x/.libs/lu-b.o',
  ],
  [
    'what a shell computes is taken from the real call',
    'a.c a.o: cc ? -MF ? -c -o a.o a.c',
    'a.c a.o: cc -I/gtk -pthread -MF .deps/a.Tpo -c -o a.o a.c',
    'x/b.c x/b.o: cc ? -MF ? -c -o x/b.o x/b.c',
    'cc -I/gtk -pthread -MF x/.deps/b.Tpo -c -o x/b.o x/b.c',
  ],
  [
    'options that a compilation database leaves out are added',
    '/p/a.c t.dir/a.c.o: cc -O2 -o t.dir/a.c.o -c /p/a.c',
    '/p/a.c t.dir/a.c.o: cc -O2 -Wp,-MD,t.dir/a.c.o.d -o t.dir/a.c.o -c /p/a.c',
    '/p/b.c u.dir/b.c.o: cc -O2 -o u.dir/b.c.o -c /p/b.c',
    'cc -O2 -Wp,-MD,u.dir/b.c.o.d -o u.dir/b.c.o -c /p/b.c',
  ],
  [
    'a header that only shares the name of the first source is not renamed',
    'config.c config.o: cc -include config.h -c config.c',
    'config.c config.o: cc -include config.h -c config.c',
    'b.c b.o: cc -include config.h -c b.c',
    'cc -include config.h -c b.c',
  ],
  [
    'a computed option is learned beside one that differs for each file',
    'a.c a.o: cc ? -DUNIT=a -c a.c',
    'a.c a.o: cc -Wall -Wextra -DUNIT=a -c a.c',
    'b.c b.o: cc ? -Iown -DUNIT=b -c b.c',
    'cc -Wall -Wextra -Iown -DUNIT=b -c b.c',
  ],
  [
    'an option that the compiler has refused is left out',
    'a.c a.o: cc -Wnew -c a.c',
    'a.c a.o: cc -c a.c',
    'b.c b.o: cc -Wnew -DB -c b.c',
    'cc -DB -c b.c',
  ],
  [
    'two additions in one place are not merged',
    'a.c a.o: cc -c a.c',
    'a.c a.o: cc -g -c a.c',
    'b.c b.o: cc -O2 -c b.c',
  ],
  ['another compiler is not predicted', 'a.c a.o: cc -c a.c', 'a.c a.o: cc -c a.c', 'b.cc b.o: c++ -c b.cc'],
  ['nor is an unknown option', 'a.c a.o: cc -c a.c', 'a.c a.o: cc -c a.c', 'b.c b.o: cc ? -c b.c'],
  ['nor a command without libtool', 'a.c a.lo: libtool cc -c a.c', 'a.c a.o: cc -c a.c -fPIC', 'b.c b.o: cc -c b.c'],
  ['nor a conflict', 'a.c a.o: cc -O1 -c a.c', 'a.c a.o: cc -O2 -c a.c', 'b.c b.o: cc -O3 -c b.c'],
]

for (const [what, listed, call, other, predicted] of CASES) {
  test(what, () => {
    assert.equal(predictedCall({ listed: line(listed), call: line(call) }, line(other))?.words.join(' '), predicted)
  })
}

test("a command without the example's libtool is taken as it is listed, if all its options are known", () => {
  const call = line('a.c a.o: cc -c a.c -fPIC')
  const predicted = (other: string, listed = 'libtool --mode=compile /bin/cc -c ?') =>
    unwrappedCall({ listed: line(`a.c a.lo: ${listed}`), call }, line(`b.c b.o: ${other}`))?.words.join(' ')
  assert.equal(predicted('/bin/cc -DB -c ?'), 'cc -DB -c b.c')
  for (const other of ['/bin/cc ? -c ?', '/bin/cc -c b.c ?', 'c++ -c b.c'])
    assert.equal(predicted(other), undefined, other)
  assert.equal(predicted('cc -c b.c', 'hgbuild cc -c a.c'), undefined, 'only that wrapper may lead to the node')
})
