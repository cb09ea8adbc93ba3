import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, suite, test } from 'node:test'
import { LATER_WARNINGS } from '../../src/tools/cc/preprocessed/later-warnings.ts'
import { compareGroups, probeFailure } from '../groups/compare-groups.ts'
import { writeRandomSources } from '../groups/random-sources.ts'
import { programsMissing } from '../lab/support.ts'

const folder = mkdtempSync(join(tmpdir(), 'hg-groups-'))
after(() => rmSync(folder, { recursive: true }))

for (const name of ['clang-19', 'clang-22'])
  for (const mode of ['expanded', 'rewritten'] as const)
    test(`${name} passes the probe, and its groups make the same ${mode} source`, {
      skip: programsMissing(name),
    }, async () => {
      const preprocessor = { compiler: `/usr/bin/${name}`, mode }
      assert.equal(await probeFailure(preprocessor), undefined)
      const { grouped, differences } = await compareGroups(
        preprocessor,
        writeRandomSources(join(folder, name + mode), 3),
      )
      assert.deepEqual([differences, grouped.length > 1], [[], true])
    })

test('clang 14 fails the probe, because it gives a file the last name that was new', {
  skip: programsMissing('clang-14'),
}, async () => {
  assert.match((await probeFailure({ compiler: '/usr/bin/clang-14', mode: 'expanded' })) ?? '', /file names/)
})

suite('a group', { skip: programsMissing('clang-19') }, () => {
  const groupedOf = async (sources: Record<string, string>, ...options: string[]) => {
    const cwd = mkdtempSync(join(folder, 'case-'))
    for (const [name, text] of Object.entries({ ...sources, 'h.h': '__FILE__' }))
      writeFileSync(join(cwd, name), `${text}\n`)
    const calls = Object.keys(sources).map((source) => ({ cwd, args: [...options, '-c', source] }))
    const { grouped, differences } = await compareGroups({ compiler: '/usr/bin/clang-19', mode: 'expanded' }, calls)
    assert.deepEqual(differences, [])
    return grouped.join(' ')
  }

  test('does not let the pragma of one source hide the warning of another', async () => {
    const [silences, warns] = ['#pragma clang diagnostic ignored "-Wundef"', `${'\n'.repeat(99)}#if NONE\n#endif`]
    assert.equal(
      await groupedOf({ 'a.c': '', 'b.c': '', 'c.c': silences, 'd.c': warns, 'e.c': '', 'f.c': '' }, '-Wundef'),
      'a.c b.c e.c f.c',
    )
  })

  test('does not let a source pop what another has pushed', async () => {
    const [push, pop] = ['#pragma GCC diagnostic push', '#pragma GCC diagnostic pop']
    assert.equal(await groupedOf({ 'a.c': push, 'b.c': pop, 'c.c': `${push}\n${pop}` }), 'a.c c.c')
  })

  test('does not take a #line for the name by which an earlier source is included', async () => {
    assert.equal(await groupedOf({ 'a.c': '__FILE__\n#line 3 "./a.c"', 'b.c': '#include "a.c"' }), 'a.c')
  })

  test('leaves sources that spell a header differently to another', async () => {
    const [plain, dotted] = ['#include "h.h"', '#include "./h.h"']
    assert.equal(
      await groupedOf({ 'a.cc': plain, 'b.cc': dotted, 'c.cc': plain, 'd.cc': dotted }),
      'a.cc b.cc c.cc d.cc',
    )
  })

  test('serves sources that use the C++ library', async () => {
    const text = ['algorithm', 'chrono', 'iostream', 'map', 'memory'].map((name) => `#include <${name}>`).join('\n')
    assert.equal(await groupedOf({ 'a.cc': text, 'b.cc': text }), 'a.cc b.cc')
  })

  test('is not used with a forced include, or if the driver warns', async () => {
    for (const options of [['-include', 'h.h'], ['-lm']])
      assert.equal(await groupedOf({ 'a.c': '', 'b.c': '' }, ...options), '')
  })
})

const LEXER_TABLE = '/usr/lib/llvm-19/include/clang/Basic/DiagnosticLexKinds.inc'

test("no warning that a source may switch in a group is the preprocessor's", {
  skip: programsMissing('diagtool-19') || (!existsSync(LEXER_TABLE) && 'needs libclang-19-dev'),
}, () => {
  const ofLexer = new Set(readFileSync(LEXER_TABLE, 'utf8').match(/(?<=^DIAG\()\w+/gm))
  const path: string[] = []
  const switches = new Set<string>()
  for (const line of execFileSync('diagtool-19', ['tree', '--internal'], { encoding: 'utf8' }).split('\n')) {
    path.splice(Math.max(0, line.search(/\S/)) / 2, path.length, line.trim().replace(/^-W/, ''))
    if (ofLexer.has(line.trim())) for (const group of path) switches.add(group)
  }
  assert.ok(switches.has('undef'))
  assert.deepEqual(
    [...switches].filter((group) => LATER_WARNINGS.test(group)),
    [],
  )
})
