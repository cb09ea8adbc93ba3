import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { linkSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, suite, test } from 'node:test'
import { disk } from '../../../../../src/inputs/reads.ts'
import { parseInvocation } from '../../../../../src/tools/cc/calls/parse-invocation.ts'
import { parseLink } from '../../../../../src/tools/cc/links/link-invocation.ts'

suite('a call runs untouched', { skip: process.platform === 'win32' && 'it needs symlinks and pipes' }, () => {
  const cwd = mkdtempSync(join(tmpdir(), 'hg-named-'))
  after(() => rmSync(cwd, { recursive: true }))
  for (const name of ['a.c', 'b.c', 'x.o', 'program']) writeFileSync(join(cwd, name), '')
  symlinkSync('.', join(cwd, 'here'))
  symlinkSync('a.c', join(cwd, 'soft.c'))
  linkSync(join(cwd, 'b.c'), join(cwd, 'hard'))
  execFileSync('mkfifo', [join(cwd, 'pipe.c')])
  const callOf = (line: string) => ({ family: 'gcc', tool: 'gcc', args: line.split(' '), cwd, env: new Map() }) as const
  const isServed = (line: string) => {
    const parsed = parseInvocation(callOf(line), disk)
    if (parsed.kind === 'compile' || (parsed.separate ?? parsed.localOnly ?? parsed.lists)) return true
    return parseLink(callOf(line), disk)?.isUnderstood === true
  }

  test('if an output is another name for an input', () => {
    for (const [start, output] of [
      ['./a.c ./b.c -o', 'a.c'],
      ['a.c b.c -o', 'here/b.c'],
      ['a.c b.c -o', 'hard'],
      ['a.c b.c x.o -o', './x.o'],
      ['a.c -o', 'soft.c'],
      ['-flto a.c -o', './a.c'],
      ['-c soft.c -o', 'a.c'],
      ['-c a.c -MD -MF', 'here/a.c'],
      ['-MM a.c -o', 'here/a.c'],
      ['x.o -o', 'here/x.o'],
    ])
      assert.deepEqual(
        [isServed(`${start} program`), isServed(`${start} ${output}`)],
        [true, false],
        `${start} ${output}`,
      )
  })

  test('if an input is a named pipe', () => {
    for (const start of ['-c', '-c a.c', 'a.c', '-MM', '-MM a.c', '-c a.c -include'])
      assert.deepEqual([isServed(`${start} b.c`), isServed(`${start} pipe.c`)], [true, false], start)
  })
})
