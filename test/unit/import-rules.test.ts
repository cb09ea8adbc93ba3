import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, posix } from 'node:path'
import { test } from 'node:test'
import { cruise } from 'dependency-cruiser'
import extractOptions from 'dependency-cruiser/config-utl/extract-depcruise-options'

/** A file below `src`, the file or package that it imports, and the rule that forbids this, if any. */
const IMPORTS: readonly (readonly [string, string, string?])[] = [
  ['base/a.ts', 'cache/z.ts', 'layers'],
  ['execution/serving/a.ts', 'execution/planning/z.ts', 'layers'],
  ['worker/a.ts', 'agent/z.ts', 'layers'],
  ['node/a.ts', 'page/z.ts', 'layers'],
  ['page/a.tsx', 'node/z.ts', 'layers'],
  ['cli/a.ts', 'page/z.ts'],
  ['execution/unknown/a.ts', 'base/z.ts', 'unlisted-directory'],
  ['agent/a.ts', 'worker/z.ts', 'client-imports-worker'],
  ['cli/b.ts', '@libp2p/interface', 'libp2p-outside-node'],
  ['node/b.ts', 'libp2p'],
  ['node/c.ts', 'tools/cc/z.ts', 'private-tool'],
  ['tools/rustc/a.ts', 'tools/cc/z.ts', 'private-tool'],
  ['tools/cc/a.ts', 'tools/rustc/z.ts', 'private-tool'],
  ['tools/registry.ts', 'tools/cc/z.ts', 'private-tool'],
  ['tools/nvcc/a.ts', 'tools/cc/z.ts'],
  ['cli/cc/a.ts', 'tools/cc/z.ts'],
  ['inputs/a.ts', 'inputs/b.ts', 'circular-import'],
  ['inputs/b.ts', 'inputs/a.ts'], // A cycle is reported once.
]

test('the rules for imports report exactly the forbidden ones, also for types', async (t) => {
  const baseDir = realpathSync(mkdtempSync(join(tmpdir(), 'hg-imports-')))
  t.after(() => rmSync(baseDir, { recursive: true }))
  const append = (file: string, text: string) => {
    mkdirSync(dirname(join(baseDir, 'src', file)), { recursive: true })
    writeFileSync(join(baseDir, 'src', file), text, { flag: 'a' })
  }
  for (const [from, to] of IMPORTS) {
    const isFile = to.endsWith('.ts')
    if (isFile) append(to, '')
    append(from, `import type { T } from '${isFile ? `./${posix.relative(posix.dirname(from), to)}` : to}'\n`)
  }
  const options = await extractOptions(join(import.meta.dirname, '../../.dependency-cruiser.js'))
  const { output } = await cruise(['src'], { ...options, baseDir, outputType: 'json' })
  const { violations }: { violations: { from: string; rule: { name: string } }[] } = JSON.parse(`${output}`).summary
  assert.deepEqual(
    violations.map(({ from, rule }) => `${from}: ${rule.name}`).sort(),
    IMPORTS.flatMap(([from, , rule]) => (rule ? `src/${from}: ${rule}` : [])).sort(),
  )
})
