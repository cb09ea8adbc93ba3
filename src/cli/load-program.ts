import { createRequire } from 'node:module'
import { join } from 'node:path'
import { loadBytecode } from './bytecode.ts'
import { enableCodeCache } from './code-cache.ts'

/** The commands of `hg` that have an entry point of their own. */
const ENTRY_POINTS: ReadonlyMap<string, string> = new Map([
  ['node start', 'hg-node'],
  ['cache import', 'hg-ci'],
  ['cache export', 'hg-ci'],
  ['cache flush', 'hg-ci'],
])

/** Runs the bundle that has this process's command. scripts/bundle-programs.ts puts all bundles beside this one. */
export async function loadProgram(program: 'hg' | 'hgbuild'): Promise<void> {
  enableCodeCache()
  const name = program === 'hg' ? ENTRY_POINTS.get(process.argv.slice(2, 4).join(' ')) : program
  if (name === undefined) return import(new URL('hg.js', import.meta.url).href)
  const file = join(import.meta.dirname, `${name}.cjs`)
  const run = loadBytecode(file) ?? (() => createRequire(file)(file))
  run()
}
