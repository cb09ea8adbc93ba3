import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { InputTree, TreeFile } from '../../../../../src/action/input-tree.ts'
import { sha256 } from '../../../../../src/base/data/digest.ts'
import type { CompileResult } from '../../../../../src/cache/compile-result.ts'
import type { ActionKey } from '../../../../../src/cache/digest.ts'
import { Dependencies } from '../../../../../src/inputs/dependencies.ts'
import { PrecompiledHeaders, type PrecompiledOrigin } from '../../../../../src/tools/cc/keys/precompiled-headers.ts'

const KEY = sha256('the compile that made it') as ActionKey
const HEADER = '/p/all.h.gch'
const TEXT = file('/p/all.h', 'text', 5)
const NOTHING = new Uint8Array()

/** A cache that others of this node have, too. */
function localStore() {
  const kept = new Map<ActionKey, CompileResult>()
  return {
    look: async (key: ActionKey) => {
      const result = kept.get(key)
      return result && ({ kind: 'hit', result, from: undefined } as const)
    },
    storeLocally: async (key: ActionKey, result: CompileResult) => void kept.set(key, result),
  }
}

function file(path: string, content: string, mtimeSeconds = 1): TreeFile {
  return { path, digest: sha256(content), bytes: content.length, mtimeSeconds }
}

function treeOf(...files: readonly TreeFile[]): InputTree {
  return { files, links: [], folders: [], absent: [] }
}

function store(headers: PrecompiledHeaders, bytes: string, making: Partial<PrecompiledOrigin> = {}): Promise<void> {
  const result = { outputs: new Map([['all.h.gch', Buffer.from(bytes)]]), stdout: NOTHING, stderr: NOTHING }
  return headers.store(KEY, result, 1, { key: KEY, timed: [], ...making })
}

async function makers(headers: PrecompiledHeaders, ...files: readonly TreeFile[]) {
  const { files: marked } = await headers.marked(treeOf(...files))
  return marked.map(({ madeBy }) => madeBy)
}

describe('a precompiled header', () => {
  test('counts by what made it, whatever its bytes; also to the next node', async () => {
    const cache = localStore()
    const headers = new PrecompiledHeaders({ cache })
    await store(headers, 'one')
    await store(headers, 'two')
    for (const known of [headers, new PrecompiledHeaders({ cache })]) {
      for (const bytes of ['one', 'two']) {
        assert.deepEqual(await makers(known, TEXT, file(HEADER, bytes)), [undefined, KEY])
      }
    }
  })

  test('counts by its bytes where nobody knows it, or another one beside it', async () => {
    const headers = new PrecompiledHeaders({ cache: localStore() })
    await store(headers, 'one')
    assert.deepEqual(await makers(headers, file(HEADER, 'other')), [undefined])
    const both = [file(HEADER, 'one'), file('/p/b.h.gch', 'other')]
    assert.deepEqual(await makers(headers, ...both), [undefined, undefined])
  })

  test('counts by its bytes where the compiler would refuse it: it holds other times than its files have', async () => {
    const headers = new PrecompiledHeaders({ cache: localStore() })
    await store(headers, 'one', { timed: [TEXT, file('/p/not-seen.h', 'x')] })
    assert.deepEqual(await makers(headers, TEXT, file(HEADER, 'one')), [undefined, KEY])
    assert.deepEqual(await makers(headers, { ...TEXT, mtimeSeconds: 6 }, file(HEADER, 'one')), [undefined, undefined])
  })

  test('makes every plan that uses it depend on the times that it holds', async () => {
    const headers = new PrecompiledHeaders({ cache: localStore() })
    const source = file(import.meta.filename, 'text')
    await store(headers, 'one', { timed: [source] })
    const tree = treeOf(source, file(HEADER, 'one'))
    for (const dependencies of [new Dependencies(), new Dependencies()]) {
      await dependencies.during(async () => headers.marked(tree))
      const noted = dependencies.observations.map(({ kind, path }) => [kind, path])
      assert.deepEqual([noted, dependencies.readsTimes], [[['stat', source.path]], false])
    }
  })

  test('is waited for by those that use it, if it was made a moment ago', async () => {
    const headers = new PrecompiledHeaders({ cache: localStore() })
    const { promise, resolve } = Promise.withResolvers<void>()
    headers.expect(promise)
    const marked = headers.markedInTime(treeOf(file(HEADER, 'one')))
    const unused = await headers.markedInTime(treeOf(TEXT))
    assert.deepEqual(unused.files, [TEXT])
    await store(headers, 'one')
    resolve()
    assert.equal((await marked).files[0]?.madeBy, KEY)
  })
})
