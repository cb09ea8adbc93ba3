import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { CompileResult, StoredOutputs } from '../../../../../src/cache/compile-result.ts'
import type { BlobDigest } from '../../../../../src/cache/digest.ts'
import { isNamed } from '../../../../../src/cache/lookup.ts'
import type { ProjectLocation } from '../../../../../src/tools/cc/keys/project-location.ts'
import { relocatedForm } from '../../../../../src/tools/cc/keys/project-location.ts'

const ADA = { root: '/home/ada/p', cwd: '/home/ada/p/build' }
const GRACE = { root: '/home/grace/code/p', cwd: '/home/grace/code/p/build' }

function resultOf(outputs: Readonly<Record<string, string>>, stderr = ''): CompileResult {
  const bytes = new Map(Object.entries(outputs).map(([name, text]) => [name, Buffer.from(text)]))
  return { outputs: bytes, stdout: Buffer.alloc(0), stderr: Buffer.from(stderr) }
}

function textsOf(result: CompileResult | undefined) {
  return (
    result && {
      ...Object.fromEntries([...result.outputs].map(([name, bytes]) => [name, String(bytes)])),
      stderr: String(result.stderr),
    }
  )
}

test('a result is found from every directory, and records where it was made', () => {
  const kept = toStoredForm(ADA, resultOf({ 'a.o': 'object', '/home/ada/p/a.d': '' }))
  assert.deepEqual([...kept.outputs.keys()], ['/home/ada/p/./build/a.o', '/home/ada/p/./a.d'])
  const names = relocatedForm(GRACE, ['/home/grace/code/p/build/a.o', '../a.d']).names
  for (const [at, path] of [...kept.outputs.keys()].entries()) {
    assert.deepEqual(
      names.map((name) => isNamed(path, name)),
      names.map((_, index) => index === at),
    )
  }
})

test('what names files is written for the folder that asks', () => {
  const kept = toStoredForm(
    ADA,
    resultOf(
      { 'a.o': 'object', 'a.d': 'a.o: /home/ada/p/a.c\n' },
      '/home/ada/p/a.c:3:1: warning: unused\nIn file included from /home/ada/p/a.h:1,\n                 from /home/ada/p/a.c:1:\n',
    ),
  )
  assert.deepEqual(textsOf(fromStoredForm(GRACE, ['a.o', 'a.d'], kept)), {
    'a.o': 'object',
    'a.d': 'a.o: /home/grace/code/p/a.c\n',
    stderr:
      '/home/grace/code/p/a.c:3:1: warning: unused\nIn file included from /home/grace/code/p/a.h:1,\n                 from /home/grace/code/p/a.c:1:\n',
  })
})

test('an object whose name does not matter is found by every name', () => {
  const [first, second] = [
    { ...ADA, freeName: 'a.o' },
    { ...GRACE, freeName: '../b.o' },
  ]
  const kept = toStoredForm(first, resultOf({ 'a.o': 'object' }))
  const [wanted = ''] = relocatedForm(second, ['../b.o']).names
  assert.ok([...kept.outputs.keys()].every((path) => isNamed(path, wanted)))
  assert.deepEqual(textsOf(fromStoredForm(second, ['../b.o'], kept)), { '../b.o': 'object', stderr: '' })
})

test('where it was made it is good as it is', () => {
  const made = resultOf({ 'a.o': 'tells /home/ada/p', 'a.d': 'whatever this is' }, 'and /home/ada/p')
  assert.deepEqual(textsOf(fromStoredForm(ADA, ['a.o', 'a.d'], toStoredForm(ADA, made))), textsOf(made))
})

test('a result whose object or diagnostics mention the other directory is unusable', () => {
  const brought = (result: CompileResult) => fromStoredForm(GRACE, ['a.o', 'a.d'], toStoredForm(ADA, result))
  assert.equal(brought(resultOf({ 'a.o': 'tells /home/ada/p/a.c' })), undefined)
  assert.equal(brought(resultOf({ 'a.o': '', 'a.d': 'what is this? /home/ada/p' })), undefined)
  assert.equal(brought(resultOf({ 'a.o': '' }, 'a.c:1:1: warning: "/home/ada/p/x.h"\n')), undefined)
})

test('diagnostics in all formats are moved, unless their lines are wrapped', () => {
  const said = (format: string, words: string) => {
    const made = { ...resultOf({ 'a.o': '' }), diagnostics: new Map([[format, Buffer.from(words)]]) }
    return String(fromStoredForm(GRACE, ['a.o'], toStoredForm(ADA, made))?.diagnostics?.get(format))
  }
  const coloured = (root: string) => `\x1b[01m\x1b[K${root}/a.c:1:2:\x1b[m\x1b[K warning: unused\n`
  assert.equal(said('-fdiagnostics-color=always', coloured(ADA.root)), coloured(GRACE.root))
  assert.equal(said('-fmessage-length=80', '../a.c:1:2: warning: unused\n'), '../a.c:1:2: warning: unused\n')
  assert.equal(said('-fmessage-length=80', `${ADA.root}/a.c:1:2: warning: unused\n`), 'undefined')
})

test('diagnostics from another directory are moved before they are merged', () => {
  const stderr = (root: string) => `${root}/a.c:1:2: warning: unused\n`
  const [known, made] = [ADA, GRACE].map((location) =>
    toStoredForm(location, resultOf({ 'a.o': '' }, stderr(location.root))),
  )
  assert.ok(known && made)
  assert.equal(String(made.moveMessages?.(known)?.stderr), stderr(GRACE.root))
  assert.equal(made.moveMessages?.({ ...known, stderr: Buffer.from('where is /home/ada/p?') }), undefined)
})

test('nor is a result with files of two folders', () => {
  const { outputs, ...rest } = toStoredForm(ADA, resultOf({ 'a.o': '' }))
  const mixed = new Map([...outputs, ['/etc/./build/a.d', Buffer.alloc(0)]])
  assert.equal(fromStoredForm(GRACE, ['a.o', 'a.d'], { ...rest, outputs: mixed }), undefined)
})

test('of what was rewritten, no file of the cache is copied', () => {
  const file = { path: 'blobs/1', crc32: 1 }
  const stored: StoredOutputs = {
    files: new Map([
      ['a.o', file],
      ['a.d', file],
    ]),
    doubt: () => {},
    release: () => {},
  }
  const digests = new Map([
    ['a.o', '1' as BlobDigest],
    ['a.d', '2' as BlobDigest],
  ])
  const made = { ...resultOf({ 'a.o': 'object', 'a.d': 'a.o: /home/ada/p/a.c\n' }), stored, digests }
  const here = fromStoredForm(GRACE, ['a.o', 'a.d'], toStoredForm(ADA, made))
  assert.deepEqual([...(here?.stored?.files.keys() ?? [])], ['a.o'])
  assert.deepEqual([...(here?.digests?.keys() ?? [])], ['a.o'])
})

test('results for one folder alone stay as they are', () => {
  const made = resultOf({ 'a/./b.o': 'object' })
  assert.equal(toStoredForm(undefined, made), made)
  assert.equal(fromStoredForm(undefined, ['a/./b.o'], made), made)
  assert.equal(isNamed('a/./b.o', 'a/./b.o'), true)
  assert.equal(isNamed('x/./b.o', 'a/./b.o'), false)
})

function toStoredForm(location: ProjectLocation | undefined, result: CompileResult): CompileResult {
  return relocatedForm(location, []).toStored(result) ?? assert.fail('not stored')
}

function fromStoredForm(location: ProjectLocation | undefined, outputs: readonly string[], result: CompileResult) {
  return relocatedForm(location, outputs).fromStored(result)
}
