import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { MANUAL_FILES, readContents } from './contents.ts'
import { licencesOfDependencies } from './licences.ts'

// `npm pack` and `npm publish` call this before and, with `--undo`, after. What they pack is bundled: it needs no dependencies, and of
// the sources only what is compiled on each machine. Who installs from git without running scripts needs all of them.

const PACKAGE = join(import.meta.dirname, '..')
const DESCRIPTION = join(PACKAGE, 'package.json')
const WHOLE = join(PACKAGE, 'dist', 'package.json')

if (existsSync(WHOLE)) renameSync(WHOLE, DESCRIPTION) // Also when the last time was interrupted.
if (!process.argv.includes('--undo')) {
  await import('./build.ts')
  const text = readFileSync(DESCRIPTION, 'utf8')
  const { dependencies, devDependencies, scripts, ...description } = JSON.parse(text)
  const { files = [] } = readContents(join(PACKAGE, 'dist')) ?? {}
  writeFileSync(join(PACKAGE, 'dist', 'licences.txt'), licencesOfDependencies(PACKAGE))
  const packed = [
    'bin',
    'dist/contents',
    'dist/licences.txt',
    'dist/man',
    ...files.map((file) => `dist/${file}`),
    ...MANUAL_FILES,
    'src/**/*.c',
    'src/**/*.h',
  ]
  writeFileSync(WHOLE, text)
  const packedScripts = { postinstall: 'node bin/mac-link.js' }
  writeFileSync(
    DESCRIPTION,
    `${JSON.stringify({ ...description, scripts: packedScripts, files: packed }, undefined, 2)}\n`,
  )
}
