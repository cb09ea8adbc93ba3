import { realpathSync } from 'node:fs'
import { basename, dirname, posix } from 'node:path'
import { isAtOrBelow } from '../../action/shown-paths.ts'
import { asBuffer } from '../../base/bytes.ts'
import { inFolder } from '../../base/file-name.ts'
import { ifThere } from '../../base/if-there.ts'
import { isBelow } from '../../base/is-below.ts'
import { pathFolders } from '../../toolchain/program-folders.ts'
import { isBinary } from '../../toolchain/toolchain-driver.ts'
import type { RustcComponents } from './components.ts'
import type { Crate } from './crate.ts'
import { outputPaths } from './crate.ts'
import type { CrateInput } from './crate-key.ts'
import { isOfKernel } from './crate-key.ts'
import { stemOf } from './dependencies.ts'
import type { Obstacle, RustcCommand } from './rustc-command.ts'
import { isLinkerName } from './rustc-command.ts'

/**
 * One record of the observer's log, which is two letters and a text, ended by NUL. `kind` is `o` for opening a path to read,
 * `s` for looking it up, `w` for changing it, `m` for making a directory, `x` for starting a program, `c` for any other
 * system call, and `e` for the end. `found` is what was at the path: `f` a file, `d` a directory, `?` another thing, `-` nothing.
 */
export interface Access {
  readonly kind: string
  readonly found: string
  readonly path: string
}

/** Undefined unless the log is complete, and all its paths are UTF-8. */
export function parseLog(log: Uint8Array, cwd: string): readonly Access[] | undefined {
  const records = asBuffer(log).toString()
  if (!records.endsWith('\0e-\0') || records.includes('\ufffd')) return undefined
  return recordsIn(log, cwd).slice(0, -1)
}

/** The whole records of a log that may still be growing. */
export function recordsIn(log: Uint8Array, cwd: string): readonly Access[] {
  return asBuffer(log)
    .toString()
    .split('\0')
    .slice(0, -1)
    .map((record) => {
      const [kind, found, rest] = [record.charAt(0), record.charAt(1), record.slice(2)]
      return { kind, found, path: kind === 'c' ? rest : inFolder(cwd, rest) }
    })
}

/** A report of observer/library-calls.c. */
const REPORT = /^\/dev\/null\/(\w+)\/([^/]*)\/(.*)$/s
/** What the allocator and the check for stack overflows read. */
const OF_RUNTIME = /^\/(?:proc\/self\/maps|proc\/sys\/vm\/overcommit_memory|sys\/devices\/system\/cpu\/online)$/

/** All that a compile took in besides what its crate already names, or why its result must not be stored. */
export function observedInputs(
  components: RustcComponents,
  crate: Crate,
  log: readonly Access[],
): readonly CrateInput[] | Obstacle {
  const { call, command, dependencies } = crate
  const macros = new Set(dependencies.macros.map((path) => basename(path)))
  const accesses = log.filter(({ path }) => !REPORT.test(path))
  // Until it opens the source, rustc only starts up. It writes the dependency file once all macros have been expanded.
  const [source, depFile] = [inFolder(call.hello.cwd, command.source), outputPaths(command)[0]]
  const begun = accesses.findIndex(({ kind, path }) => kind === 'o' && path === source)
  const expanded = accesses.findLastIndex(({ kind, path }) => kind === 'w' && path === depFile)
  const isReported = macros.size === 0 || log.some(({ path }) => REPORT.exec(path)?.[1] === 'loaded')
  if (begun < 0 || expanded < begun || !isReported) return { reason: 'unobserved' }

  const isKnown = knownPaths(components, crate)
  const expansion = accesses.slice(begun, expanded)
  const stranger = expansion.find(({ kind, path }) => kind === 'o' && path.endsWith('.so') && !isKnown(path))
  if (stranger !== undefined) return { reason: 'unobserved', cause: stranger.path }
  const loaded = expansion.findIndex(({ path }) => macros.has(basename(path)))
  const ofMacros = loaded < 0 ? [] : expansion.slice(loaded).filter(({ path }) => !OF_RUNTIME.test(path))
  const effect = ofMacros.find(
    ({ kind, found, path }) => !'os'.includes(kind) || found === '?' || isOfKernel(posix.normalize(path)),
  )
  if (effect !== undefined)
    return { reason: 'side-effect', cause: effect.kind === 'c' ? `system call ${effect.path}` : effect.path }

  const inputs = fileInputs(components, crate, accesses.slice(begun), { isKnown, ofMacros: new Set(ofMacros) })
  if ('reason' in inputs) return inputs
  // rustc itself looks directories up, so those count only if the macro opened them, or just after its report.
  const asked = new Set(log.filter((_, at) => at > 0 && reportsOf(crate, log.slice(at - 1, at), 'times').length > 0))
  const isTimed = (access: Access) => access.found === 'f' || access.kind === 'o' || asked.has(access)
  const timed = asked.size > 0 ? ofMacros.filter((access) => isTimed(access) && !isKnown(access.path)) : []
  return [...inputs, ...macroVariables(crate, log), ...timed.map(({ path }) => `times:${path}` as const)]
}

/** The files that a compile has opened. Crates do not count: rustc also opens those that it then rejects. */
export function openedFiles(
  { outDir, dependencyFolders }: RustcCommand,
  accesses: readonly Access[],
): readonly string[] {
  const opened = new Set(accesses.flatMap(({ kind, found, path }) => (kind === 'o' && found === 'f' ? path : [])))
  const ofCrates = [outDir, ...dependencyFolders]
  return [...opened].filter((path) => !path.startsWith('/proc/') && !ofCrates.some((folder) => isBelow(path, folder)))
}

export function macroVariables(crate: Crate, log: readonly Access[]): readonly CrateInput[] {
  return reportsOf(crate, log, 'variable').map((name) => `variable:${name}` as const)
}

/** The reports of one kind that concern a macro. */
function reportsOf({ dependencies: { macros } }: Crate, log: readonly Access[], wanted: string): readonly string[] {
  return log.flatMap(({ path }) => {
    const [, what, library, name = ''] = REPORT.exec(path) ?? []
    return what === wanted && macros.some((macro) => basename(macro) === library) ? name : []
  })
}

/** The outputs, and what the crate's key covers anyway. rustc also reaches these through their real paths. */
function knownPaths({ toolchains }: RustcComponents, { toolchain, command, files }: Crate): (path: string) => boolean {
  const crates = files.slice(1).flatMap(({ path }) => [path, `${stemOf(path)}.rlib`, `${stemOf(path)}.rmeta`])
  const paths = Map.groupBy([...toolchains.partsOf(toolchain), ...crates, ...outputPaths(command)], (path) =>
    basename(path),
  )
  const real = (path: string) => ifThere(() => realpathSync.native(path)) ?? path
  return (path) => paths.get(basename(path))?.some((known) => known === path || real(known) === real(path)) ?? false
}

const FOUND = { file: 'f', folder: 'd', other: '?' } as const

function fileInputs(
  { treeFiles }: RustcComponents,
  { call, command }: Crate,
  accesses: readonly Access[],
  { isKnown, ofMacros }: { readonly isKnown: (path: string) => boolean; readonly ofMacros: ReadonlySet<Access> },
): readonly CrateInput[] | Obstacle {
  const searched = new Set(pathFolders(call.env.get('PATH'), call.hello.cwd))
  const realOutDir = realpathSync.native(command.outDir)
  // These exist in every checkout. rustc looks at them to resolve links.
  const isImplied = (path: string) =>
    [command.outDir, realOutDir, ...command.dependencyFolders].some((own) => isBelow(own, path))
  const spelled = ({ path }: Access) =>
    isBelow(path, realOutDir) ? command.outDir + path.slice(realOutDir.length) : path
  const withPaths = accesses.filter(
    ({ kind, path }) => kind !== 'c' && !isOfKernel(path) && path !== '/etc/ld.so.cache',
  )
  const byPath = Map.groupBy(withPaths, spelled)
  const isMade = ({ kind, found }: Access) => kind === 'w' || (kind === 'm' && found === '-')
  const made = new Set(withPaths.filter(isMade).map(spelled))
  const inputs: CrateInput[] = []
  for (const [path, all] of byPath) {
    if (isKnown(path)) continue
    const has = (wanted: string) => all.some(({ kind }) => kind === wanted)
    const stat = treeFiles.stat(path)
    const now = typeof stat === 'object' ? FOUND[stat.kind] : '-'
    if (isAtOrBelow(path, made)) {
      const isTemporary = now === '-' && (all[0]?.found === '-' || isAtOrBelow(dirname(path), made))
      if (!isTemporary) return { reason: 'side-effect', cause: path }
      continue
    }
    if (now === '?') return { reason: 'side-effect', cause: path }
    if (all.some(({ found }) => found !== now)) return { reason: 'inputs-changed', cause: path }
    if (has('x') && now === 'f' && !(isLinkerName(path) && isBinary(path))) return { reason: 'unobserved', cause: path }
    const isOfMacro = all.some((access) => ofMacros.has(access))
    const isInPath = !isOfMacro && searched.has(dirname(path)) && !has('o')
    if (isInPath) inputs.push(`program:${basename(path)}`)
    if (now === 'd' && has('o') && (isOfMacro || !isImplied(path))) inputs.push(`names:${path}`)
    if (!isImplied(path) && !(isInPath && now === '-')) inputs.push(`file:${path}`)
  }
  return inputs
}
