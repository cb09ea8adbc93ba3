import { asBuffer } from '../../base/data/bytes.ts'
import { messageOf } from '../../base/errors.ts'
import { PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import type { DirectRun, LocalEnd } from '../../contract/local-run.ts'
import type { ChildResult } from '../../execution/calls/launcher-connection.ts'
import { watchOutputs } from '../../execution/executors/pending-outputs.ts'
import { disk } from '../../inputs/reads.ts'
import type { ObserverLog } from '../../observer/observer-log.ts'
import { parseLog } from '../../observer/observer-log.ts'
import type { CompileSize } from '../../scheduler/placing/job-costs.ts'
import { readArchive } from '../../toolchain/formats/archive.ts'
import type { RustcComponents } from './components.ts'
import type { Crate } from './crate.ts'
import { findAssemblerInput, outputPaths } from './crate.ts'
import type { CrateInput, CrateKey } from './crate-key.ts'
import { executablesOf, listedInputs, messageFormat, placeInCache, storedForm } from './crate-result.ts'
import { canRestoreDebugFiles } from './debug-files.ts'
import type { DepInfo } from './dep-info.ts'
import { parseDepInfo } from './dep-info.ts'
import { bypassingCcache } from './linker-wrapper.ts'
import { areVariablesKnown, endOfExpansion, macroVariables, trapsFor } from './macro-activity.ts'
import { announcesMetadata, keepingTimeOf, quietCommand, withoutNotices } from './notices.ts'
import { observedInputs, openedFiles } from './observation.ts'
import type { Obstacle } from './rustc-command.ts'
import { clearOutputs, secretAmong, unobservedDependency } from './secrets.ts'

/** A link of a large program takes some 100,000 records. */
const LOG_MAX_BYTES = 64 * 1024 * 1024
/** A longer line is no notice, and is passed on in parts. */
const LINE_MAX_BYTES = 64 * 1024

export interface LocalCrateRun extends DirectRun {
  readonly looked: CrateKey
  /** Whether cargo has been told of the metadata already. */
  readonly isAnnounced: boolean
  readonly size: CompileSize
}

/** Runs rustc once, observed where that is possible. Its messages pass on at once, because cargo acts on them. */
export async function compileCrate(components: RustcComponents, crate: Crate, run: LocalCrateRun): Promise<LocalEnd> {
  const { random, temporaryFolder, compiling } = components
  const log = `${temporaryFolder}/hg-${random.hex(8)}.log`
  // A dependent crate may end first. All macros have been expanded by the time that it starts.
  const metadata = `${crate.command.outDir}/${crate.command.earlyOutput}`
  compiling.set(metadata, () => {
    const soFar = readLog(components, crate, log)
    const isKnown = endOfExpansion(crate, soFar) >= 0 && areVariablesKnown(crate, soFar)
    return isKnown && secretAmong(components, crate, macroVariables(crate, soFar)) === undefined
  })
  try {
    return await runObserved(components, crate, run, log)
  } finally {
    compiling.delete(metadata)
  }
}

async function runObserved(
  components: RustcComponents,
  crate: Crate,
  run: LocalCrateRun,
  log: string,
): Promise<LocalEnd> {
  const { clock, table, observerFolder, costs } = components
  const { command, toolchain, dependencies } = crate
  const { launcher } = run
  const argv = [toolchain.driver, ...launcher.hello.args]
  const metadata = `${command.outDir}/${command.earlyOutput}`
  let quiet = quietCommand(launcher.hello, run.isAnnounced ? metadata : undefined)
  const runPlainly = () => launcher.become(run.isAnnounced ? quiet : argv).then(() => ({}))
  if (run.onResult === undefined) return runPlainly()

  const library = dependencies.macros.length > 0 ? `${observerFolder}/observe.so` : ''
  const observer = observerFolder === undefined ? [] : [`${observerFolder}/observe`, log, library]
  const since = run.isAnnounced ? crate.call.began.wallTime : clock.wallTime()
  const freshOutputs = watchOutputs(table, crate.cwd, outputPaths(command), since)
  launcher.temporary(log)
  let unfinishedLine = Buffer.alloc(0)
  const child = await launcher.run({
    argv: [...(run.isAnnounced ? keepingTimeOf(metadata) : []), ...observer, ...argv],
    env: [...trapsFor(crate), ...bypassingCcache(components.table, crate.call, command)],
    stdout: 'send',
    stderr: 'send',
    maxBytes: PRINTED_MAX_BYTES,
    onOutput(stream, bytes) {
      if (stream === 'stdout') launcher.print(stream, bytes)
      else {
        const all = Buffer.concat([unfinishedLine, bytes])
        const lines = all.subarray(0, all.length > LINE_MAX_BYTES ? all.length : all.lastIndexOf('\n') + 1)
        unfinishedLine = all.subarray(lines.length)
        if (announcesMetadata(lines)) {
          quiet = quietCommand(launcher.hello, metadata)
          // The crates that start now inherit what this one has read.
          components.privacy.ofFilesRead(crate.call, openedFiles(command, readLog(components, crate, log)))
        }
        launcher.print(stream, run.isAnnounced ? withoutNotices(lines) : lines)
      }
      launcher.flush?.(quiet)
    },
  })
  if (child === undefined) return runPlainly()
  launcher.print('stderr', unfinishedLine)
  const { exitCode, cpuMs } = child
  let obstacle: Obstacle | undefined
  if (exitCode === 0) {
    costs.learn(run.size, cpuMs)
    // rustc has done its work, and must not run again because of an error of ours.
    obstacle = await store(components, crate, run, { child, freshOutputs, log }).catch((error: unknown) => {
      components.log.warn('a result could not be stored', { why: messageOf(error) })
      return { reason: 'internal' }
    })
  }
  await launcher.exit(exitCode ?? 128 + (child.signal ?? 0))
  return {
    exitCode,
    ...(obstacle && {
      place: { at: 'local', reason: obstacle.reason, ...(obstacle.cause && { cause: obstacle.cause }) },
    }),
  }
}

function readLog({ table }: RustcComponents, { cwd }: Crate, log: string): ObserverLog {
  return parseLog(table.read(log, LOG_MAX_BYTES) ?? new Uint8Array(), cwd)
}

interface Ended {
  readonly child: ChildResult
  readonly freshOutputs: ReturnType<typeof watchOutputs>
  readonly log: string
}

async function store(
  components: RustcComponents,
  crate: Crate,
  { looked, writing, onResult }: LocalCrateRun,
  { child, freshOutputs, log }: Ended,
): Promise<Obstacle | undefined> {
  const { command, call } = crate
  const [depFile = ''] = outputPaths(command)
  const outputs = writing.unlessShared(freshOutputs)
  const info = parseDepInfo(outputs?.get(depFile) ?? new Uint8Array())
  if (outputs?.size !== command.outputs.length) return { reason: 'extra-output' }
  const observed = readLog(components, crate, log)
  // Its outputs inherit this even if they are not stored.
  const reason = components.privacy.ofFilesRead(call, [...info.sources, ...openedFiles(command, observed)])
  const listed = listedInputs(crate, info)
  const secret = secretAmong(components, crate, [...listed, ...macroVariables(crate, observed)])
  components.secrets.delete(depFile)
  if (secret !== undefined) {
    components.secrets.set(depFile, secret)
    return { reason: 'private-variable', cause: secret }
  }
  const unobserved = unobservedDependency(components, crate)
  if (unobserved !== undefined) return unobserved
  const runsOtherCode = command.links || crate.macros.size > 0
  if (runsOtherCode && observed.isComplete && areVariablesKnown(crate, observed)) await clearOutputs(components, crate)
  if (runsOtherCode && observed.accesses.length === 0) return { reason: 'unobserved', cause: 'ptrace was refused' }
  if (!canRestoreDebugFiles(components.table, command, outputs, call.began.wallTime))
    return { reason: 'extra-output', cause: '-C split-debuginfo=unpacked' }
  if (child.overflowed) return { reason: 'input-too-large' }
  const found = observed.isComplete
    ? observedInputs(components, crate, observed)
    : inferredInputs(components, crate, info, outputs)
  if ('reason' in found) return found
  const result = {
    ...storedForm(crate, { ...child, outputs }),
    costMs: child.cpuMs,
    executables: executablesOf(components, crate),
  }
  const seen = new Set(observed.accesses.flatMap(({ found, path }) => (found === 'file' ? path : [])))
  const place = await placeInCache(components, crate, looked, { result, inputs: [...listed, ...found], seen })
  if ('reason' in place) return place
  await onResult?.({ ...place, result, exitCode: 0, format: messageFormat(command), readFrom: 'files' })
  return reason === 'local-only' || reason === 'private-input' ? { reason } : undefined
}

/** What a library without macros can have read besides its sources and dependencies, where nothing observes it. */
function inferredInputs(
  components: RustcComponents,
  crate: Crate,
  info: DepInfo,
  outputs: ReadonlyMap<string, Uint8Array>,
): readonly CrateInput[] | Obstacle {
  const { cwd, command, dependencies } = crate
  if (command.links || dependencies.macros.length > 0) return { reason: 'unobserved' }
  const cause = findAssemblerInput(components, crate, info)
  if (cause !== undefined) return { reason: 'assembler-input', cause }
  if (![...outputs].some(([path, bytes]) => path.endsWith('.rlib') && bundlesLibrary(bytes))) return []
  const folders = command.nativeFolders.map((folder) => inFolder(cwd, folder))
  const files = folders.flatMap((folder) => components.table.namesIn(folder).map((name) => `${folder}/${name}`))
  const kinds = Map.groupBy(files, (path) => disk.head(path, '!<arch>'.length).toString())
  if (kinds.has('!<thin>') || !kinds.has('!<arch>')) return { reason: 'unobserved', cause: 'a static library' }
  const libraries = new Set([...(kinds.get('!<arch>') ?? []), ...files.filter((path) => path.endsWith('.a'))])
  return [
    ...folders.map((folder) => `names:${folder}` as const),
    ...[...libraries].map((path) => `file:${path}` as const),
  ]
}

/** Whether a Rust library has other members than its own code and metadata. */
function bundlesLibrary(rlib: Uint8Array): boolean {
  return readArchive(asBuffer(rlib))?.times.some(({ name = '' }) => !/^lib\.rmeta|\.rcgu\.(?:dw)?o$/.test(name)) ?? true
}
