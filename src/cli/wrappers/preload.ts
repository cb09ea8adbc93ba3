import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, realpathSync, statSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { sha256 } from '../../base/data/digest.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { inodeOf } from '../../base/files/inodes.ts'
import { makeFolder } from '../../base/files/make-folder.ts'
import { LOADER_FILE, TABLE_MARK, TABLE_MAX_BYTES } from '../../base/launcher/launcher-constants.ts'
import { BUILD_TOOL_NAMES, foldersOf, preloadableTools, SHELL, shellLoader } from './build-tools.ts'
import { isShellSafe } from './compilers-root.ts'
import { markAsUsed, replaceWith, stampOf, type WrapperComponents } from './wrapper-files.ts'

export interface Preload {
  /** For LD_PRELOAD. */
  readonly library: string
  /** The programs that the library is loaded into. */
  readonly tools: ReadonlySet<string>
}

export interface PreloadInit {
  /** The directory that holds one subdirectory per configured copy of the library. */
  readonly root: string
  /** The path of the unconfigured library. */
  readonly library: string
  /** The native launcher, which runs in place of compilers that have no wrapper. */
  readonly launcher: string
  readonly path: string
  /** Candidate programs to load the library into. */
  readonly tools: readonly string[]
  /** Maps each compiler's path to its wrapper. */
  readonly wrappers: ReadonlyMap<string, string>
  /** For each entry of PATH, the directory of wrappers that programs without the library get in front of it. */
  readonly mirrors: ReadonlyMap<string, string>
}

/**
 * Prepares a copy of the preload library (src/launcher/preload) with its configuration embedded. The library redirects
 * build tools to our wrappers when they start a compiler by absolute path, as with `CC = /usr/bin/gcc` or an already
 * configured build tree. Undefined if this system cannot load it.
 */
export function preloadLibrary(
  { clock, random }: WrapperComponents,
  { root, library, launcher, path, tools, wrappers, mirrors }: PreloadInit,
): Preload | undefined {
  const commandRunner = join(dirname(launcher), 'run-command')
  const compilers = listed([
    ['=launcher', launcher],
    ...(existsSync(commandRunner) ? [['=commands', commandRunner] as const] : []),
    ...byEveryPath(wrappers, path),
    ...[...mirrors].map(([entry, mirror]) => [`:${entry}`, mirror] as const),
  ])
  const loader = shellLoader()
  if (loader === undefined) return undefined
  const stamp = sha256([stampOf([library, loader, ...tools]), ...tools, compilers].join('\0'))
  const folder = join(root, `preload-${stamp.slice(0, STAMP_DIGITS)}`)
  const file = join(folder, 'hybridgrid.so')
  const toolsFile = join(folder, 'tools')
  if (!isShellSafe(file)) return undefined
  if (!existsSync(toolsFile)) {
    const preloadable = preloadableTools(tools)
    const loaderRecord = `${identityOf(loader)} ${loader}`
    const toolRule = listed([
      ['=tools', `|${BUILD_TOOL_NAMES}|`],
      ['=loader', loaderRecord],
    ])
    const identities = listed(preloadable.map((tool) => [tool, identityOf(tool)]))
    const copy = copyWith(library, `${file}\0${toolRule}${identities}${compilers}\0`)
    if (copy === undefined || preloadable.length === 0) return undefined
    makeFolder(folder, 0o700)
    // `is_loadable` asks whether the library is executable.
    const write = (target: string, contents: Buffer | string) =>
      replaceWith(random, target, (temporary) => writeFileSync(temporary, contents, { mode: 0o700 }))
    write(file, copy)
    if (!isLoaded(file)) return undefined
    write(join(folder, LOADER_FILE), loaderRecord)
    write(toolsFile, preloadable.join('\0'))
  }
  markAsUsed(clock, folder)
  return { library: file, tools: new Set(readFileSync(toolsFile, 'utf8').split('\0')) }
}

/** Mirrored in program-file.c. */
function identityOf(tool: string): string {
  const { ino, size, mtimeMs } = statSync(tool, { bigint: true })
  return `${inodeOf(ino)} ${size} ${mtimeMs / 1000n}`
}

function listed(pairs: Iterable<readonly [program: string, note: string]>): string {
  return [...pairs].map(([program, note]) => `${program}\0${note}\0`).join('')
}

/** The library's bytes with `text` embedded; undefined if the text does not fit. */
function copyWith(library: string, text: string): Buffer | undefined {
  const copy = readFileSync(library)
  const at = copy.indexOf(TABLE_MARK) + TABLE_MARK.length
  const written = Buffer.from(text)
  if (at < TABLE_MARK.length || written.length > TABLE_MAX_BYTES - TABLE_MARK.length) return undefined
  written.copy(copy, at)
  return copy
}

/** Adds each compiler's alias paths: `/bin` is often a link to `/usr/bin`, and a build may have recorded either. */
function byEveryPath(wrappers: ReadonlyMap<string, string>, path: string): readonly (readonly [string, string])[] {
  const real = (folder: string) => ifThere(() => realpathSync(folder)) ?? folder
  const folders = foldersOf(path).map((folder) => [folder, real(folder)] as const)
  const found = new Map(wrappers)
  for (const [compiler, wrapper] of wrappers) {
    const installed = real(dirname(compiler))
    for (const [folder, other] of folders) {
      if (other !== installed) continue
      // Programs that search PATH differ in how they treat a trailing slash, as in `/usr/bin/`.
      const name = basename(compiler)
      for (const alias of [join(folder, name), `${folder}/${name}`, `${folder.replace(/\/$/, '')}/${name}`]) {
        if (!found.has(alias)) found.set(alias, wrapper)
      }
    }
  }
  return [...found]
}

/**
 * Once loaded, the library removes itself from LD_PRELOAD. If loading fails, the variable remains or an error is
 * printed.
 */
function isLoaded(file: string): boolean {
  const { stdout, stderr } = spawnSync(SHELL, ['-c', 'printf %s "$LD_PRELOAD"'], { env: { LD_PRELOAD: file } })
  return stdout?.length === 0 && stderr.length === 0
}

const STAMP_DIGITS = 16
