import { globSync, mkdirSync, renameSync, rmSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { bundlePage } from './bundle-page.ts'
import { bundlePrograms, compileBundles } from './bundle-programs.ts'
import { writeContents } from './contents.ts'
import { writeManPages } from './manual/man-pages.ts'
import { buildNativePrograms } from './native-programs.ts'

// Builds what the package runs: `dist/*.js` from the programs, `dist/launcher` and `dist/sandbox` from C.
// May run while the last build is in use: everything is made under another name and then renamed.

const PACKAGE = join(import.meta.dirname, '..')
const DIST = join(PACKAGE, 'dist')
const FRESH = join(DIST, `.fresh-${process.pid}`)

/** Shared pieces of an older build are kept for a day: a node that was started from it may still want to load one. */
const OLD_PIECES_MS = 86_400_000

mkdirSync(FRESH, { recursive: true })
try {
  const say = (line: string) => process.stderr.write(`build: ${line}\n`)
  const [bundled, hasPage] = await Promise.all([
    bundlePrograms(PACKAGE, FRESH),
    bundlePage(PACKAGE, FRESH),
    buildNativePrograms(PACKAGE, FRESH, say),
  ])
  writeManPages(join(FRESH, 'man'))
  if (bundled) compileBundles(FRESH)
  if (bundled && hasPage) writeContents(PACKAGE, FRESH)
  else process.exitCode = 1
  install()
} finally {
  rmSync(FRESH, { recursive: true, force: true })
}

/** Pieces first: whoever starts a new program finds all that it is made of. */
function install(): void {
  const files = globSync('**', { cwd: FRESH }).filter((file) => statSync(join(FRESH, file)).isFile())
  const pieces = files.filter((file) => file.startsWith('pieces'))
  for (const folder of ['pieces/entry', 'page', 'man']) mkdirSync(join(DIST, folder), { recursive: true })
  for (const file of [...pieces, ...files.filter((file) => !pieces.includes(file))]) {
    replace(join(DIST, file), join(FRESH, file))
  }
  for (const old of globSync('pieces/*.*', { cwd: DIST })) {
    if (pieces.includes(old) || Date.now() - statSync(join(DIST, old)).mtimeMs <= OLD_PIECES_MS) continue
    try {
      rmSync(join(DIST, old))
    } catch {
      // Still running, on Windows.
    }
  }
}

/** Windows refuses to replace a program while it runs, but lets it be renamed. In `pieces/` a later build removes it. */
function replace(file: string, fresh: string): void {
  try {
    renameSync(fresh, file)
  } catch (error) {
    if (process.platform !== 'win32') throw error
    renameSync(file, join(DIST, 'pieces', `${basename(file)}.${process.pid}.old`))
    renameSync(fresh, file)
  }
}
