import { existsSync, readFileSync } from 'node:fs'
import { isAbsolute, join } from 'node:path'
import { fields, text } from '../base/data/shape.ts'
import { findPackage } from '../base/files/find-package.ts'

/** The directory in which this package is installed. */
export const packageFolder: string = findPackage()

/** The package as `bin/hg` found it, with links and `..` left in. `packageFolder` may be a copy in the user's cache. */
export function installedFolder({ env, cwd }: { readonly env: NodeJS.ProcessEnv; readonly cwd: string }): string {
  const folder = env['HG_PACKAGE'] || packageFolder
  return isAbsolute(folder) ? folder : `${cwd}/${folder}`
}

export const packageVersion: string = readVersion(join(packageFolder, 'package.json'))

const EXTENSION = process.platform === 'win32' ? '.exe' : ''

/** The native launcher, which builds run instead of the compiler. */
export const launcherFile: string = join(packageFolder, 'dist', `launcher${EXTENSION}`)

/** The library that is preloaded into build tools (Linux only). */
export const preloadFile: string = join(packageFolder, 'dist', 'preload.so')

/** The library that is preloaded into third-party compiler wrappers (Linux only). */
export const followFile: string = join(packageFolder, 'dist', 'follow.so')

/** The native program that sandboxes compiles for peers. Missing if it could not be built. */
export const sandboxFile: string = join(packageFolder, 'dist', `sandbox${EXTENSION}`)

/** The hint to show when a native program is missing because it could not be built. */
export const nativeRemedy: string = existsSync(join(packageFolder, 'scripts'))
  ? `build it: \`npm run build\` in ${packageFolder}, with a C compiler in PATH`
  : `install a C compiler, remove ${packageFolder}, and run \`hg\` again`

/** The static files of the status page. */
export const pageFolder: string = join(packageFolder, 'dist', 'page')

/**
 * V8 heap flags for a node. A small initial heap causes repeated full collections as a build fills it, which costs two
 * seconds of CPU per 200 compiles. The young generation would grow to 192 MB by default.
 */
export const HEAP_FLAGS: readonly string[] = [
  '--initial-old-space-size=96',
  '--min-semi-space-size=8',
  '--max-semi-space-size=8',
]

/** The command line that starts `hg` or `hgbuild`: from source if this process runs from source, else from dist. */
export function programCommand(program: 'hg' | 'hgbuild'): readonly string[] {
  const file = import.meta.filename.endsWith('.ts')
    ? join(packageFolder, 'src', 'cli', `${program}.ts`)
    : join(packageFolder, 'dist', `${program}.js`)
  return [process.execPath, ...new Set([...HEAP_FLAGS, ...process.execArgv]), file]
}

function readVersion(file: string): string {
  const description: unknown = JSON.parse(readFileSync(file, 'utf8'))
  return fields({ version: text })(description) ? description.version : '0.0.0'
}
