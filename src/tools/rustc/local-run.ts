import { dirname } from 'node:path'
import { asBuffer } from '../../base/data/bytes.ts'
import { loaded } from '../../base/data/content.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { isBelow } from '../../base/paths/is-below.ts'
import { UNPROVEN } from '../../cache/uncached.ts'
import type { Produced } from '../../contract/action.ts'
import type { LocalEnd, LocalRunner } from '../../contract/local-run.ts'
import { disk } from '../../inputs/reads.ts'
import type { ObserverLog } from '../../observer/observer-log.ts'
import { readArchive } from '../../toolchain/formats/archive.ts'
import type { ObservedAction } from '../shared/observed/observed-action.ts'
import { logFile, openedFiles } from '../shared/observed/observed-run.ts'
import {
  areVariablesKnown,
  type CrateObservation,
  endOfExpansion,
  judgeLog,
  macroVariables,
  trapsFor,
} from './access-rules.ts'
import type { RustcComponents } from './components.ts'
import { type Crate, findAssemblerInput, outputPaths } from './crate.ts'
import { type DepInfo, depInfoAt, parseDepInfo } from './crate-files.ts'
import { executablesOf, identifyCrate, listedInputs, storedForm } from './crate-result.ts'
import { canRestoreDebugFiles } from './debug-files.ts'
import { bypassingCcache } from './linker-wrapper.ts'
import { announcesMetadata, keepingTimeOf, quietCommand, withoutNotices } from './notices.ts'
import type { Obstacle } from './rustc-command.ts'
import { clearOutputs, generatedSecret, secretAmong, unobservedDependency } from './secrets.ts'

/** A longer line is no notice, and is passed on in parts. */
const LINE_MAX_BYTES = 64 * 1024

export interface LocalCrateRun {
  readonly observed: ObservedAction
  readonly runner: LocalRunner
  /** Whether cargo has been told of the metadata already. */
  readonly isAnnounced: boolean
}

/** Runs rustc once, observed where that is possible. Its messages pass on at once, because cargo acts on them. */
export async function compileCrate(components: RustcComponents, crate: Crate, run: LocalCrateRun): Promise<LocalEnd> {
  const { table, observerDirectory, compiling } = components
  const { call, command, toolchain, macros } = crate
  const { observed, runner, isAnnounced } = run
  const { launcher, hello } = call
  const argv = [toolchain.driver, ...hello.args]
  const metadata = `${command.outDir}/${command.earlyOutput}`
  const file = logFile(components, observed.command)
  const library = macros.size > 0 ? `${observerDirectory}/observe.so` : ''
  const observer = observerDirectory === undefined ? [] : [`${observerDirectory}/observe`, file.path, library]
  let quiet = quietCommand(hello, isAnnounced ? metadata : undefined)
  let unfinishedLine = Buffer.alloc(0)
  let log: ObserverLog | undefined
  let obstacle: Obstacle | undefined

  // A dependent crate may end first. All macros have been expanded by the time that it starts.
  compiling.set(metadata, () => {
    const soFar = file.read()
    const isKnown = endOfExpansion(crate, soFar) >= 0 && areVariablesKnown(crate, soFar)
    return isKnown && secretAmong(components, crate, macroVariables(crate, soFar)) === undefined
  })
  const running = runner.run({
    command: () => (isAnnounced ? quiet : argv),
    async start(request, start) {
      const env = [...trapsFor(crate), ...bypassingCcache(table, call, command)]
      const prefix = [...(isAnnounced ? keepingTimeOf(metadata) : []), ...observer]
      const child = await start({ ...request, argv: [...prefix, ...argv], env })
      launcher?.print('stderr', unfinishedLine)
      if (child?.exitCode !== 0) return child
      log = file.read()
      obstacle = noteInputs(components, crate, log)
      return child
    },
    showOutput(stream, bytes) {
      if (stream === 'stdout') launcher?.print(stream, bytes)
      else {
        const all = Buffer.concat([unfinishedLine, bytes])
        const lines = all.subarray(0, all.length > LINE_MAX_BYTES ? all.length : all.lastIndexOf('\n') + 1)
        unfinishedLine = all.subarray(lines.length)
        if (announcesMetadata(lines)) {
          quiet = quietCommand(hello, metadata)
          // The crates that start now inherit what this one has read.
          noteInputs(components, crate, file.read())
        }
        launcher?.print(stream, isAnnounced ? withoutNotices(lines) : lines)
      }
      launcher?.flush?.(quiet)
    },
    async inspect(produced) {
      if (obstacle?.reason === 'private-variable') return UNPROVEN
      const completed = log === undefined ? produced : await complete(components, crate, observed, { produced, log })
      if (!('reason' in completed)) return completed
      obstacle = completed
      return UNPROVEN
    },
  })
  const end = await running.finally(() => compiling.delete(metadata))
  if (obstacle === undefined) return end
  const { reason, cause } = obstacle
  return { exitCode: end.exitCode, place: { at: 'local', reason, ...(cause && { cause }) } }
}

/** Passes the privacy of what a run has read so far on to its outputs. Returns why they are private, if they are. */
function noteInputs(components: RustcComponents, crate: Crate, log: ObserverLog): Obstacle | undefined {
  const { table, privacy } = components
  const { sources = [] } = depInfoAt(table, outputPaths(crate.command)[0] ?? '') ?? {}
  const opened = filesRead(crate, log)
  const reason = privacy.ofFilesRead(crate.call, [...sources, ...opened])
  const cause = generatedSecret(components, crate, sources, opened)
  if (cause === undefined) return reason === 'local-only' || reason === 'private-input' ? { reason } : undefined
  privacy.keepPrivate(crate.call)
  return { reason: 'private-variable', cause }
}

/** Crates do not count: rustc also opens those that it then rejects. */
function filesRead({ command: { outDir, dependencyFolders } }: Crate, log: ObserverLog): readonly string[] {
  const isCrate = (path: string) => /\.(?:so|rlib|rmeta)$/.test(path) && dependencyFolders.includes(dirname(path))
  return openedFiles(log).filter((path) => !isBelow(path, outDir) && !isCrate(path))
}

/** Gives the result of a successful run its stored form and its key, or says why it must not be stored. */
async function complete(
  components: RustcComponents,
  crate: Crate,
  observed: ObservedAction,
  { produced, log }: { readonly produced: Produced; readonly log: ObserverLog },
): Promise<Produced | Obstacle> {
  const { command, call } = crate
  const [depFile = ''] = outputPaths(command)
  const outputs = new Map([...loaded(produced.result.outputs)].reverse())
  if (outputs.size !== command.outputs.length) return { reason: 'extra-output' }
  const info = parseDepInfo(outputs.get(command.outputs[0]) ?? new Uint8Array())
  const secret = secretAmong(components, crate, [...listedInputs(crate, info), ...macroVariables(crate, log)])
  components.secrets.delete(depFile)
  if (secret !== undefined) {
    components.secrets.set(depFile, secret)
    return { reason: 'private-variable', cause: secret }
  }
  const unobserved = unobservedDependency(components, crate)
  if (unobserved !== undefined) return unobserved
  const runsOtherCode = command.links || crate.macros.size > 0
  if (runsOtherCode && log.isComplete && areVariablesKnown(crate, log)) await clearOutputs(components, crate)
  if (runsOtherCode && log.accesses.length === 0) return { reason: 'unobserved', cause: 'ptrace was refused' }
  if (!canRestoreDebugFiles(components.table, command, outputs, call.began.wallTime))
    return { reason: 'extra-output', cause: '-C split-debuginfo=unpacked' }
  const found = log.isComplete
    ? judgeLog(components, crate, observed.command, log)
    : inferredInputs(components, crate, info, outputs)
  if ('reason' in found) return found
  const stored = storedForm(crate, { ...produced.result, outputs })
  const result = { ...produced.result, ...stored, executables: executablesOf(components, crate) }
  const identity = await identifyCrate(components, crate, observed, { ...found, result })
  return 'reason' in identity ? identity : { ...produced, result, identity }
}

/** What a library without macros can have read besides its sources and dependencies, where nothing observes it. */
function inferredInputs(
  components: RustcComponents,
  crate: Crate,
  info: DepInfo,
  outputs: ReadonlyMap<string, Uint8Array>,
): Partial<CrateObservation> | Obstacle {
  const { cwd, command, dependencies } = crate
  if (command.links || dependencies.macros.length > 0) return { reason: 'unobserved' }
  const cause = findAssemblerInput(components, crate, info)
  if (cause !== undefined) return { reason: 'assembler-input', cause }
  if (![...outputs].some(([path, bytes]) => path.endsWith('.rlib') && bundlesLibrary(bytes))) return {}
  const folders = command.nativeFolders.map((folder) => inFolder(cwd, folder))
  const files = folders.flatMap((folder) => components.table.namesIn(folder).map((name) => `${folder}/${name}`))
  const kinds = Map.groupBy(files, (path) => disk.head(path, '!<arch>'.length).toString())
  if (kinds.has('!<thin>') || !kinds.has('!<arch>')) return { reason: 'unobserved', cause: 'a static library' }
  const libraries = new Set([...(kinds.get('!<arch>') ?? []), ...files.filter((path) => path.endsWith('.a'))])
  const listings = folders.map((path) => `entries:${path}` as const)
  return { inputs: [...listings, ...[...libraries].map((path) => `file:${path}` as const)] }
}

/** Whether a Rust library has other members than its own code and metadata. */
function bundlesLibrary(rlib: Uint8Array): boolean {
  return readArchive(asBuffer(rlib))?.times.some(({ name = '' }) => !/^lib\.rmeta|\.rcgu\.(?:dw)?o$/.test(name)) ?? true
}
