import assert from 'node:assert/strict'
import { test } from 'node:test'
import { hidesMisleadingIndentation } from '../../../../../src/tools/cc/preprocessed/misleading-indentation.ts'

function hides(body: string, args = ['-Wall'], flags = '') {
  const options = args.map((arg) => ({ args: [arg], stage: 'both' as const }))
  const text = `# 1 "a.c"${flags}\nvoid g(void);\nvoid f(int x)\n{\n${body}\n}\n`
  return hidesMisleadingIndentation({ options }, Buffer.from(text))
}

const MISLEADING = '  if (x)\n    g();\n    g();'

// gcc 12 warns about each of these.
for (const body of [
  MISLEADING,
  '  if (x) g(); g();',
  '  if (x)\n    g();\n  else\n    g();\n    g();',
  '  if (x)\n    g();\n  else if (x > 1)\n    g();\n    g();',
  '    while (x--)\n\tg();\n        g();',
  '  for (; x; x--)\n    if (x) {\n      g();\n    }\n    g();',
  '  for (; x; x--)\n    switch (x) {\n    }\n    g();',
  '  if (x);\n    g();',
  '  if (x);\n  {\n    g();\n  }',
  '  if (x)\n    g(); /* ; } */\n    g();',
])
  test(`suspect: ${JSON.stringify(body)}`, () => assert.equal(hides(body), true))

for (const body of [
  '  if (x)\n    g();\n  g();',
  '  if (x) {\n    g();\n    g();\n  }\n    g();',
  '  for (; x; x--)\n    if (x)\n      g();\n    else\n      g();\n  g();',
  '  do {\n    g();\n  } while (x);\n  g();',
  '  if (x) { if (x) g(); }',
  '  /* if (x) g(); g(); */ (void)"if (x) g(); g();";',
  '#define TWICE if (x) g(); \\\n  g();\n  g();',
])
  test(`not suspect: ${JSON.stringify(body)}`, () => assert.equal(hides(body), false))

test('only code that gcc would warn about counts', () => {
  assert.equal(hides(MISLEADING, ['-Werror=misleading-indentation']), true)
  assert.equal(hides(MISLEADING, ['-Wall', '-Wsystem-headers'], ' 1 3'), true)
  assert.equal(hides(MISLEADING, ['-Wall'], ' 1 3'), false)
  for (const args of [[], ['-Wall', '-w'], ['-Wno-misleading-indentation', '-Wall']])
    assert.equal(hides(MISLEADING, args), false, args.join(' '))
})
