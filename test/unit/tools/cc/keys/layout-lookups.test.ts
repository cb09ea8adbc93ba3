import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isSha256 } from '../../../../../src/base/data/digest.ts'
import type { Manifest, Manifests } from '../../../../../src/cache/manifests.ts'
import type { CcIdentity } from '../../../../../src/tools/cc/keys/identity.ts'
import { compileIdentity } from '../../../../../src/tools/cc/keys/identity.ts'
import { includeLists } from '../../../../../src/tools/cc/keys/include-lists.ts'
import { SimRandom } from '../../../../sim/random.ts'
import { ACTION, treeFile } from '../../../cache/actions.ts'
import { seeds } from '../../seeds.ts'
import { compileOf } from '../calls/compile-of.ts'

const RESULT = {
  outputs: new Map([['a.o', Buffer.from('object')]]),
  stdout: new Uint8Array(),
  stderr: new Uint8Array(),
}

/** One user's compile, with the number of times that its headers have been listed. */
function compileBy(user: string, text = 'int a;') {
  const [cwd, source] = [`/${user}-build`, `/${user}/a.c`]
  const invocation = compileOf(`gcc -g -ffile-prefix-map=/${user}=s -ffile-prefix-map=${cwd}=b -c ${source}`)
  const tree = { files: [treeFile(source, text)], links: [], folders: [cwd] }
  const description = { ...ACTION, env: [], cwd, args: invocation.args, outputs: ['a.o'], tree }
  const counts = { listed: 0 }
  const openedPaths = () => {
    counts.listed += 1
    return [source]
  }
  const naming = { namesFiles: false, marksSystem: false, includesByPath: true }
  const compileFacts = {
    ...description,
    invocation,
    openedPaths,
    naming,
    sharesDebugInfo: false,
    contents: () => Buffer.from(text),
  }
  return { ...compileIdentity(description, { env: new Map(), compileFacts }), counts, compileFacts }
}

/** The keys of all lookups, where no result exists. */
async function keysOf({ lookups }: CcIdentity, stored: readonly Manifest[]): Promise<readonly string[]> {
  const find: Manifests['find'] = async ({ key }) => stored.find((each) => each.key === key)?.bytes
  const keys: string[] = []
  for await (const { key } of lookups?.({ recent: undefined, expectsMiss: true, find }) ?? []) keys.push(key)
  return keys
}

test('a hit under the first key pays for no layout', async () => {
  const { lookups, key, counts } = compileBy('ann')
  const all = lookups?.({ recent: undefined, expectsMiss: false, find: () => assert.fail() })
  assert.equal((await all?.[Symbol.asyncIterator]().next())?.value.key, key)
  assert.equal(counts.listed, 0)
})

test('a manifest whose result is gone does not hide a later one', async () => {
  const [ann, bob, eve] = [compileBy('ann'), compileBy('bob'), compileBy('eve')]
  const stored = [ann.manifest?.(RESULT) ?? assert.fail()]
  assert.deepEqual(await keysOf(bob, stored), [bob.key, ann.key])
  stored.push(bob.manifest?.(RESULT) ?? assert.fail())
  assert.deepEqual(await keysOf(eve, stored), [eve.key, ann.key, bob.key])
})

test('a private result has no manifest', () => {
  assert.equal(compileBy('ann').manifest?.({ ...RESULT, isPrivate: true }), undefined)
})

for (const seed of seeds('1')) {
  test(`a damaged manifest leads to a well-formed key or nowhere, seed ${seed}`, async () => {
    const random = new SimRandom(seed)
    const manifest = compileBy('ann').manifest?.(RESULT) ?? assert.fail()
    for (let round = 0; round < 200; round += 1) {
      const bytes = manifest.bytes.with(random.integer(0, manifest.bytes.length - 1), random.integer(0, 255))
      assert.ok((await keysOf(compileBy('bob'), [{ ...manifest, bytes }])).every(isSha256))
    }
  })

  test(`a source is no list of includes if a path in it could be data, seed ${seed}`, () => {
    const random = new SimRandom(seed)
    const harmless = ['', '/* generated */', '#include <a.h>', '#ifdef __cplusplus', '#endif // x']
    const others = ['const char *s = R"(', '#define A \\', '// ??/', '/* a */ R"( /* b */', '//\rR"(']
    for (let round = 0; round < 100; round += 1) {
      const lines = Array.from({ length: 4 }, () => random.pick(random.float() < 0.2 ? others : harmless))
      const { compileFacts } = compileBy('ann', [...lines, '#include "/ann/b.c"'].join('\n'))
      const paths = includeLists(compileFacts, ['/ann/a.c']).flatMap((list) => list.paths)
      assert.deepEqual(paths, lines.every((line) => harmless.includes(line)) ? ['/ann/b.c'] : [], lines.join('\n'))
    }
  })
}
