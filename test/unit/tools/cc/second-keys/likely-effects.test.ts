import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sha256 } from '../../../../../src/base/data/digest.ts'
import type { ActionKey } from '../../../../../src/cache/digest.ts'
import type { ActionDescription } from '../../../../../src/tools/cc/keys/action-key.ts'
import { EarlierCompiles } from '../../../../../src/tools/cc/second-keys/earlier-compiles.ts'
import { LikelyEffects } from '../../../../../src/tools/cc/second-keys/likely-effects.ts'
import { fileFacts } from '../../../../../src/tools/cc/second-keys/source-digest.ts'

/** The one change between two versions of a source and its header, of which the node has read and compiled the first. */
function changeBetween(before: readonly string[], after: readonly string[]) {
  const compiles = new EarlierCompiles()
  const [old, now] = [before, after].map((texts) =>
    compiles.keeping({
      files: texts.map((text, at) => ({
        path: `/p/${at}.h`,
        digest: sha256(text),
        bytes: text.length,
        mtimeSeconds: 0,
      })),
      contents: (at) => Buffer.from(texts[at] ?? ''),
    }),
  )
  assert.ok(old && now)
  for (const at of before.keys()) old.contents(at)
  const description = { tree: { files: old.files, links: [], folders: [] } } as unknown as ActionDescription
  compiles.remember('cc', { key: sha256('old') as ActionKey, description })
  const [change, ...others] = compiles.of('cc', now).flatMap(({ changes }) => changes)
  assert.ok(change && others.length === 0)
  return { change, now }
}

test('only a change to the unconditional code of a source, or to its lines, is expected to have an effect', () => {
  const effectOf = (text: string) => {
    const { change, now } = changeBetween(['int a;\n#if A\nint b;\n#endif\n'], [text])
    return new LikelyEffects().of(change, now)
  }
  assert.equal(effectOf('long a;\n#if A\nint b;\n#endif\n'), 'code')
  assert.equal(effectOf('int a;\nint c;\n'), 'code')
  assert.equal(effectOf('// New.\nint a;\n#if A\nint b;\n#endif\n'), 'lines')
  assert.equal(effectOf('int a; // New.\n#if B\nlong b;\n#endif\n#define C\n'), undefined)
})

test('a change to a header is expected to have an effect once the preprocessor has printed the changed code', () => {
  const { change, now } = changeBetween(['', '#if A\nint b;\n#endif\n'], ['', '#if A\nlong b;\n#endif\n'])
  const effects = new LikelyEffects()
  const facts = fileFacts(now, 1) ?? assert.fail()
  const learnThatItPrinted = (...sections: number[]) => {
    const header = { index: 1, isSystem: false, facts, source: facts.lines(), printed: new Set(sections) }
    effects.learn([change], new Map([[1, header]]))
    return effects.of(change, now)
  }
  assert.equal(effects.of(change, now), undefined)
  assert.equal(learnThatItPrinted(), undefined)
  assert.equal(learnThatItPrinted(1), 'code')
})
