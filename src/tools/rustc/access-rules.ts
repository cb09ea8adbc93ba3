import { basename, dirname } from 'node:path'
import { isAtOrBelow } from '../../action/shown-paths.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { isBelow } from '../../base/paths/is-below.ts'
import { withAncestors } from '../../execution/privacy/marker.ts'
import { disk } from '../../inputs/reads.ts'
import { type Access, hasPath, isOfKernel, type ObserverLog } from '../../observer/observer-log.ts'
import { isBinary } from '../../toolchain/toolchain-driver.ts'
import type { ListedInput } from '../shared/input-lists.ts'
import type { ObservedCommand } from '../shared/observed/observed-command.ts'
import { type InputAccess, inputAccesses, writes } from '../shared/observed/observed-paths.ts'
import type { RustcComponents } from './components.ts'
import { type Crate, outputPaths } from './crate.ts'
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
import type { Obstacle } from './rustc-command.ts'

// Which records of the observer's log count for a crate. Those of rustc and the linker may be left out where the key covers
// them in another way, or where they cannot affect the outputs. All that a macro may have done counts in full.

/** What a compile took in besides the files that its crate and its dependency file name. */
export interface CrateObservation {
  readonly accesses: readonly InputAccess[]
  readonly inputs: readonly ListedInput[]
}

/** Returns an obstacle if the compile's result must not be stored. */
export function judgeLog(
  components: RustcComponents,
  crate: Crate,
  observed: ObservedCommand,
  log: ObserverLog,
): CrateObservation | Obstacle {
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
  const counted = withoutRoutine(crate, accesses.slice(begun).filter(isInput), ofMacros)
  const remaining = counted.flatMap((each) => (writes(each) && components.table.exists(each.path) ? each.path : []))
  const read = inputAccesses({ accesses: counted, remaining }, observed)
  if ('reason' in read) return { reason: 'side-effect', cause: read.cause }
  const programs = read.flatMap(({ kind, found, path }) => (kind === 'execute' && found === 'file' ? path : []))
  const program = programs.find((path) => !observed.mayStart(path) || !isBinary(path))
  if (program !== undefined) return { reason: 'unobserved', cause: program }

  const timed = timedAccesses(crate, log).filter(isInput)
  // rustc itself looks only for modules. A macro may look for a file by a path that is the same for every user.
  const hasProbed = [...ofMacros].some(({ found, path }) => found === 'nothing' && !path.endsWith('.rs'))
  const seen = hasProbed || hasSeenRealPaths(crate, log) ? folders.remapped : []
  const bound = [...macros.values()].some(({ readsArguments }) => readsArguments) ? folders.all : seen
  const inputs = [
    ...macroVariables(crate, log),
    ...timed.map(({ path }) => `metadata:${path}` as const),
    ...bound.map(([directory]) => `path:${directory}` as const),
  ]
  return { accesses: read, inputs }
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

/** Leaves out what rustc, the loader and the linker do in any checkout, and gives the output directory one spelling. */
function withoutRoutine(
  { command, toolchain, unusedLibraryFolders }: Crate,
  accesses: readonly Access[],
  ofMacros: ReadonlySet<Access>,
): readonly InputAccess[] {
  const realOutDir = realPath(command.outDir)
  // These exist wherever the same call is made. rustc looks at them to resolve links.
  const given = [command.outDir, ...command.dependencyFolders, dirname(toolchain.driver)]
  const implied = new Set(withAncestors(given.flatMap(withRealPath)))
  // The loader searches these in vain, while cargo is still creating them.
  const isInVain = ({ found, path }: Access) => found !== 'file' && isAtOrBelow(path, unusedLibraryFolders)
  return accesses.flatMap((access) => {
    if (!hasPath(access) || isOfKernel(access.path) || access.path === '/etc/ld.so.cache') return []
    const path = isBelow(access.path, realOutDir) ? command.outDir + access.path.slice(realOutDir.length) : access.path
    const spelled = { ...access, path, isOfPlugin: ofMacros.has(access) }
    if (writes(access)) return spelled
    if (implied.has(path)) return spelled.isOfPlugin && access.kind === 'open' ? spelled : []
    return !spelled.isOfPlugin && isInVain(spelled) ? [] : spelled
  })
}
