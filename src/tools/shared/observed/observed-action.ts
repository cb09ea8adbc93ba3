import { dirname } from 'node:path'
import { AgingMap } from '../../../base/collections/aging-map.ts'
import { oncePerObject } from '../../../base/collections/memoize.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { bytesOf } from '../../../base/data/content.ts'
import { ACTION_PRINTED_MAX_BYTES } from '../../../base/limits/cache-limits.ts'
import { isPrecompiledName } from '../../../base/paths/file-name.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import { InputCheck } from '../../../cache/inputs/input-check.ts'
import { pathsIn } from '../../../cache/inputs/input-paths.ts'
import { findManifest } from '../../../cache/manifests.ts'
import { NOT_SHARED } from '../../../cache/sharing.ts'
import { type Uncached, uncachedFor } from '../../../cache/uncached.ts'
import { type Fact, LARGE_SCAN_MIN_BYTES, type PathTable } from '../../../inputs/path-table.ts'
import { type Access, isOfKernel, type ObserverLog } from '../../../observer/observer-log.ts'
import {
  followLists,
  keyAfterRun,
  LISTED_INPUTS_MAX,
  type ListedInput,
  type ListedKey,
  namesAmong,
} from '../input-lists.ts'
import { type ObservedCode, observedCode } from './observed-code.ts'
import type { ObservedCommand, ObservingComponents } from './observed-command.ts'
import { observedKey } from './observed-key.ts'
import { entryAt, foundAt, inputAccesses, listedPaths } from './observed-paths.ts'

/** All that a run took in. */
export interface Observation extends ObservedCode {
  readonly accesses: readonly Access[]
}

/** Follows the cache's lists of inputs to the key under which an observed command's result would be. */
export async function lookUpObserved(
  components: ObservingComponents,
  command: ObservedCommand,
  signal: AbortSignal,
): Promise<ObservedAction> {
  const { table, cache, privacy, settings } = components
  const { call } = command
  const pass = table.passes.begin()
  const looked = await followLists({
    cache,
    keyOf: (inputs) => observedKey(components, command, inputs, pass),
    findList(list, { inputs, isLocal }) {
      const action = { command: call.hello, inputs: undefined, origins: namesAmong(inputs, 'file') }
      const allowed = privacy.destinationsOf({ call, action })
      if (isLocal || typeof allowed === 'string') return findManifest(cache, list, NOT_SHARED, signal)
      // A stranger's list could name any file, and the next lookup would show that stranger a digest of it.
      return findManifest(cache, list, { ...allowed, replicas: allowed.replicas && Boolean(settings.meshKey) }, signal)
    },
  })
  return new ObservedAction(components, command, looked)
}

/** Finds the key of an observed command's result, once it has run. */
export class ObservedAction {
  readonly #components: ObservingComponents
  readonly #check: InputCheck
  readonly command: ObservedCommand
  /** Where its lookup has ended. */
  readonly looked: ListedKey

  constructor(components: ObservingComponents, command: ObservedCommand, looked: ListedKey) {
    this.#components = components
    this.#check = new InputCheck(components, command.call.began)
    this.command = command
    this.looked = looked
  }

  /** Call this before it runs. */
  watchInputs(): void {
    const { call, source, outputs, directories } = this.command
    const files = [source, ...outputs, ...namesAmong(this.looked.inputs, 'file')]
    const watched = new Set([
      '.',
      ...directories,
      ...busyDirectories(this.#components.table).values(),
      ...files.map((path) => dirname(path)),
    ])
    this.#check.watch({
      files: [],
      probed: pathsIn(
        call.hello.cwd,
        Array.from(watched, (each) => `${each}/*`),
      ),
    })
  }

  /** What a run on this machine took in, or why its result must not be stored. */
  examine(log: ObserverLog): Observation | Uncached {
    const { privacy } = this.#components
    const { call } = this.command
    const opened = log.accesses.filter(
      ({ kind, found, path }) => kind === 'open' && found === 'file' && !isOfKernel(path),
    )
    // Its outputs inherit this even if they are not stored.
    privacy.ofFilesRead(
      call,
      opened.map(({ path }) => path),
    )
    if (!log.isComplete) return { reason: log.accesses.length === 0 ? 'tracing-refused' : 'unobserved' }
    const accesses = inputAccesses(log, this.command)
    if ('reason' in accesses) return accesses
    const code = observedCode(this.command, log)
    return 'reason' in code ? code : { ...code, accesses }
  }

  /** The key for a result. Returns a reason if the result is unfit, or the inputs are no longer as they were observed. */
  async identify(
    result: CompileResult,
    { accesses, variables, seesTimes, seesTerminal }: Observation,
  ): Promise<ListedKey | Uncached> {
    const { table } = this.#components
    const { call, outputs } = this.command
    const objection = objectionTo(result, outputs)
    if (objection !== undefined) return objection
    const pass = table.passes.begin()
    const changed = accesses.find(({ found, path }) => found !== foundAt(table, path, pass))
    if (changed !== undefined) return { reason: 'changed', cause: changed.path }

    const paths = listedPaths(table, this.command, accesses, pass)
    const files = namesAmong(paths, 'file')
    const timed =
      seesTimes || this.command.recordsTimes || files.some((path) => this.#comparesTimes(path, pass)) ? files : []
    const needed = new Set<ListedInput>([...paths, ...variables, ...timed.map((path) => `times:${path}` as const)])
    if (seesTerminal) needed.add('terminal:stderr')
    if (needed.size > LISTED_INPUTS_MAX) return { reason: 'inputs-unknown' }
    const key = await keyAfterRun(
      (inputs) => observedKey(this.#components, this.command, inputs, pass),
      this.looked,
      needed,
    )
    // A path that was absent when the run looked, and is absent now, needs no further proof.
    const directories = accesses.flatMap(({ found, path }) => (found === 'folder' ? path : []))
    const doubt = await this.#check.doubt({
      files: pathsIn(call.hello.cwd, namesAmong(paths, 'file', 'times')),
      probed: pathsIn(
        call.hello.cwd,
        directories.filter((path) => table.lstat(path)?.link !== undefined),
      ),
      examined: pathsIn(call.hello.cwd, namesAmong(paths, 'names')),
    })
    if (doubt?.path && table.typeOf(doubt.path) === 'folder') busyDirectories(table).set(doubt.path, doubt.path)
    return uncachedFor(doubt) ?? key
  }

  /** Whether a file makes the compiler look at the times of other files. */
  #comparesTimes(path: string, pass: number): boolean {
    const { table } = this.#components
    const entry = entryAt(table, path, pass)
    if (isPrecompiledName(path) || path.endsWith('.pcm')) return true
    const isLarge = (entry.stat?.size ?? 0) >= LARGE_SCAN_MIN_BYTES
    if (isLarge && table.head(path, 4).toString('latin1') === '\x7fELF') return false
    return isLarge || table.fact(entry, COMPARES_TIMES) !== false
  }
}

/** Directories of generated headers, to which a build writes all the time. Only watching them proves that they stay in place. */
const busyDirectories = oncePerObject((_table: PathTable) => new AgingMap<string, string>(BUSY_DIRECTORIES_MAX / 2))
const BUSY_DIRECTORIES_MAX = 256

/** The start of a precompiled header or module, which records the times of its sources. */
const PRECOMPILED = /^(?:CPCH|gpch)/

const COMPARES_TIMES: Fact<boolean> = {
  of: (bytes) =>
    PRECOMPILED.test(bytes.toString('latin1', 0, 4)) ||
    (bytes.includes('dependency') &&
      !bytes.includes(0) &&
      /\b(?:GCC|clang)[\s\\]+dependency\b/.test(bytes.toString('latin1'))),
  keptMax: LISTED_INPUTS_MAX,
}

/** A line of a report on times. Diagnostics have a position, and the lines that they quote have a margin. */
const TIME_REPORT = /^(?!.*(?::\d+:|\|)).*\b(?:wall|elapsed|execution time|total time)\b/im

function objectionTo({ outputs, stdout, stderr }: CompileResult, [main = '']: readonly string[]): Uncached | undefined {
  const bytes = bytesOf(outputs.get(main))
  if (bytes === undefined || PRECOMPILED.test(asBuffer(bytes).toString('latin1', 0, 4)))
    return { reason: 'outputs-unclear' }
  if (stdout.length > ACTION_PRINTED_MAX_BYTES) return { reason: 'prints-much' }
  return TIME_REPORT.test(Buffer.concat([stdout, stderr]).toString()) ? { reason: 'reports-times' } : undefined
}
