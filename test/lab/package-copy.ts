import { copyFileSync, cpSync, globSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'

export const REPOSITORY = join(import.meta.dirname, '../..')

/** The native programs that are built only on Linux. */
const LINUX_PROGRAMS: readonly string[] = [
  'sandbox',
  'preload.so',
  'follow.so',
  'observe',
  'observe.so',
  'run-command',
  'cuda-steps.so',
  'pause.so',
  'with-terminal',
]

/**
 * Copies a built checkout without `LINUX_PROGRAMS`, and makes its entry points load the module `prelude` first. No
 * variable is involved, so no cleaned environment loses it.
 */
export function copyPackage(folder: string, prelude: string, checkout = REPOSITORY): string {
  const filter = (path: string) => !LINUX_PROGRAMS.includes(basename(path)) && !path.endsWith('.map')
  for (const part of ['bin', 'dist', 'package.json'])
    cpSync(join(checkout, part), join(folder, part), { recursive: true, filter })
  const node = join(folder, 'node_modules/node/bin/node')
  mkdirSync(dirname(node), { recursive: true })
  symlinkSync(process.execPath, node)
  const dist = join(folder, 'dist')
  for (const entry of globSync(join(dist, '*.js')))
    writeFileSync(entry, `import './${basename(prelude)}'\n${readFileSync(entry, 'utf8')}`)
  copyFileSync(prelude, join(dist, basename(prelude)))
  return folder
}
