import { basename, dirname } from 'node:path'
import { isAtOrBelow } from '../../action/shown-paths.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { isBelow } from '../../base/paths/is-below.ts'
import { withAncestors } from '../../execution/privacy/marker.ts'
import { disk } from '../../inputs/reads.ts'
import type { Access, ObserverLog } from '../../observer/observer-log.ts'
import { hasPath, isOfKernel } from '../../observer/observer-log.ts'
import { pathFolders } from '../../toolchain/program-folders.ts'
import { isBinary } from '../../toolchain/toolchain-driver.ts'
import type { RustcComponents } from './components.ts'
import type { Crate } from './crate.ts'
import { outputPaths } from './crate.ts'
import type { CrateInput } from './crate-key.ts'
import { isDebugFile } from './debug-files.ts'
import { stemOf } from './dependencies.ts'
import {
  endOfExpansion,
  hasSeenRealPaths,
  macroAccesses,
  macroObstacle,
  macroVariables,
  timedAccesses,
} from './macro-activity.ts'
import type { Obstacle, RustcCommand } from './rustc-command.ts'
import { isLinkerName } from './rustc-command.ts'

/** All that a compile took in besides what its crate already names, or why its result must not be stored. */
export function observedInputs(
  components: RustcComponents,
  crate: Crate,
  log: ObserverLog,
): readonly CrateInput[] | Obstacle {
  const { cwd, command, macros, folders } = crate
  const { accesses, reports } = log
  // Until it opens the source, rustc only starts up.
  const source = inFolder(cwd, command.source)
  const begun = accesses.findIndex(({ kind, path }) => kind === 'open' && path === source)
  const expanded = endOfExpansion(crate, log)
  const loaded = new Set(reports.flatMap(({ topic, library }) => (topic === 'loaded' ? library : [])))
  if (begun < 0 || expanded < begun || (macros.size > 0 && loaded.size === 0)) return { reason: 'unobserved' }
  const obstacle = macroObstacle(crate, log)
  if (obstacle !== undefined) return obstacle

  const expansion = accesses.slice(begun, expanded)
  const rejected = new Set(macroCandidates(crate, expansion).filter(({ path }) => !loaded.has(basename(path))))
  const isKnown = knownPaths(components, crate)
  const isInput = (access: Access) => !rejected.has(access) && !isKnown(access.path)
  const stranger = expansion.find((access) => access.kind === 'open' && access.path.endsWith('.so') && isInput(access))
  if (stranger !== undefined) return { reason: 'unobserved', cause: stranger.path }

  const ofMacros = new Set(macroAccesses(crate, log).filter(isInput))
  const inputs = fileInputs(components, crate, accesses.slice(begun).filter(isInput), ofMacros)
  if ('reason' in inputs) return inputs
  const timed = timedAccesses(crate, log).filter(isInput)
  // rustc itself looks only for modules. A macro may look for a file by a path that is the same for every user.
  const hasProbed = [...ofMacros].some(({ found, path }) => found === 'nothing' && !path.endsWith('.rs'))
  const seen = hasProbed || hasSeenRealPaths(crate, log) ? folders.remapped : []
  const places = [...macros.values()].some(({ readsArguments }) => readsArguments) ? folders.all : seen
  return [
    ...inputs,
    ...macroVariables(crate, log),
    ...timed.map(({ path }) => `times:${path}` as const),
    ...places.map(([folder]) => `place:${folder}` as const),
  ]
}

/** To find a dependency's macro, rustc reads the metadata of every crate whose name begins like it, old builds included. */
function macroCandidates({ macros, command }: Crate, accesses: readonly Access[]): readonly Access[] {
  const prefixes = [...macros.keys()].map((name) => name.replace(/[-.].*/, ''))
  const folders = new Set(prefixes.length > 0 ? command.dependencyFolders.flatMap(withRealPath) : [])
  return accesses.filter(
    ({ path }) =>
      /\.(?:so|rlib|rmeta)$/.test(path) &&
      folders.has(dirname(path)) &&
      prefixes.some((prefix) => basename(path).startsWith(prefix)),
  )
}

/** The files that a compile has opened. Crates do not count: rustc also opens those that it then rejects. */
export function openedFiles({ outDir, dependencyFolders }: RustcCommand, { accesses }: ObserverLog): readonly string[] {
  const opened = new Set(accesses.flatMap(({ kind, found, path }) => (kind === 'open' && found === 'file' ? path : [])))
  const isCrate = (path: string) => /\.(?:so|rlib|rmeta)$/.test(path) && dependencyFolders.includes(dirname(path))
  return [...opened].filter((path) => !path.startsWith('/proc/') && !isBelow(path, outDir) && !isCrate(path))
}

/** The outputs, and what the crate's key covers anyway. rustc also reaches these through their real paths. */
function knownPaths({ toolchains }: RustcComponents, { toolchain, command, files }: Crate): (path: string) => boolean {
  const crates = files.slice(1).flatMap(({ path }) => [path, `${stemOf(path)}.rlib`, `${stemOf(path)}.rmeta`])
  const paths = Map.groupBy([...toolchains.partsOf(toolchain), ...crates, ...outputPaths(command)], (path) =>
    basename(path),
  )
  return (path) => {
    const name = basename(path)
    const namesakes = isDebugFile(command, name) ? [`${command.outDir}/${name}`] : paths.get(name)
    return namesakes?.some((known) => known === path || realPath(known) === realPath(path)) ?? false
  }
}

const realPath = (path: string) => disk.realPath(path) ?? path
const withRealPath = (path: string) => [path, realPath(path)]

function fileInputs(
  { table }: RustcComponents,
  { call, cwd, command, toolchain, unusedLibraryFolders }: Crate,
  accesses: readonly Access[],
  ofMacros: ReadonlySet<Access>,
): readonly CrateInput[] | Obstacle {
  const searched = new Set(pathFolders(call.env.get('PATH'), cwd))
  const realOutDir = table.realPath(command.outDir) ?? command.outDir
  // These exist wherever the same call is made. rustc looks at them to resolve links.
  const given = [command.outDir, ...command.dependencyFolders, dirname(toolchain.driver)]
  const implied = new Set(withAncestors(given.flatMap(withRealPath)))
  const spelled = ({ path }: Access) =>
    isBelow(path, realOutDir) ? command.outDir + path.slice(realOutDir.length) : path
  const withPaths = accesses.filter(
    ({ kind, path }) => hasPath({ kind }) && !isOfKernel(path) && path !== '/etc/ld.so.cache',
  )
  const isMade = ({ kind, found }: Access) => kind === 'write' || (kind === 'make-folder' && found === 'nothing')
  const made = new Set(withPaths.filter(isMade).map(spelled))
  const inputs: CrateInput[] = []
  for (const [path, all] of Map.groupBy(withPaths, spelled)) {
    const has = (wanted: Access['kind']) => all.some(({ kind }) => kind === wanted)
    const stat = table.stat(path)
    const now = typeof stat === 'object' ? stat.kind : 'nothing'
    if (isAtOrBelow(path, made)) {
      const isTemporary = now === 'nothing' && (all[0]?.found === 'nothing' || isAtOrBelow(dirname(path), made))
      if (!isTemporary) return { reason: 'side-effect', cause: path }
      continue
    }
    if (now === 'other') return { reason: 'side-effect', cause: path }
    const isOfMacro = all.some((access) => ofMacros.has(access))
    // The loader searches these in vain, while cargo is still creating them.
    if (!isOfMacro && isAtOrBelow(path, unusedLibraryFolders) && all.every(({ found }) => found !== 'file')) continue
    if (all.some(({ found }) => found !== now)) return { reason: 'inputs-changed', cause: path }
    if (has('execute') && now === 'file' && !(isLinkerName(path) && isBinary(path)))
      return { reason: 'unobserved', cause: path }
    const isInPath = !isOfMacro && searched.has(dirname(path)) && !has('open')
    if (isInPath) inputs.push(`program:${basename(path)}`)
    if (now === 'folder' && has('open') && (isOfMacro || !implied.has(path))) inputs.push(`names:${path}`)
    if (!implied.has(path) && !(isInPath && now === 'nothing')) inputs.push(`file:${path}`)
  }
  return inputs
}
