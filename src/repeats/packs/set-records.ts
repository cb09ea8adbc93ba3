import { hash } from 'node:crypto'
import type { Clock } from '../../base/clock.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import type { Sha256Hex } from '../../base/data/digest.ts'
import { PATH_CHECKS } from '../../base/launcher/record-constants.ts'
import { folderOf, inFolder } from '../../base/paths/file-name.ts'
import type { CallRecords } from '../../cache/call-records.ts'
import type { Call } from '../../execution/calls/call.ts'
import type { Dependencies, Observation } from '../../inputs/dependencies.ts'
import type { RecordedEnvironment } from '../call-environments.ts'
import { summarizedCall } from '../hit-summary.ts'
import { newVersion, versionsIn, withVersion } from '../record-format.ts'
import type { RecordWriter } from '../record-writer.ts'
import { writePaths } from '../recorded-paths.ts'
import { streamsOf } from '../recorded-streams.ts'
import type { OptionSet } from './option-set.ts'
import type { SetSummary } from './part-summary.ts'

// An option set has a record like any call. It has the checks of the compiler, its environment and its search path. In the
// place of commands, it has the name of the pack, the checks that precede those of each part, the positions of the arguments
// that a launcher reports, and for each output its rule and its mode.

export interface SetRecordsComponents {
  readonly clock: Clock
  readonly records: Pick<CallRecords, 'read' | 'replace'>
  readonly writer: RecordWriter
}

/** A plan whose reads are complete and can all be checked. */
export interface PlanOfSet {
  readonly call: Call
  readonly dependencies: Dependencies
  /** The slots of the node's state that do not concern the source. */
  readonly states: readonly (readonly [slot: number, value: number])[]
  readonly environment: RecordedEnvironment
  readonly installation: string
}

/** The last record that was written for a set. */
interface Written {
  readonly pack: Sha256Hex
  readonly environment: RecordedEnvironment
  /** When launchers could first read it, by `clock.now()`. */
  at: number
  readonly writing: Promise<void>
}

const SETS_MAX = 1_024

/** Writes the records of option sets. */
export class SetRecords {
  readonly #components: SetRecordsComponents
  /** By the name of the record. */
  readonly #written = lruCache<Sha256Hex, Written>(SETS_MAX)

  constructor(components: SetRecordsComponents) {
    this.#components = components
  }

  /** Writes nothing if the launcher has found the record in order, or if that has been renewed since. */
  async write(set: OptionSet, plan: PlanOfSet): Promise<void> {
    const { records, clock, writer } = this.#components
    const { call, dependencies, states, environment, installation } = plan
    const { name, holds = false } = call.hello.record?.set ?? {}
    const last = name && this.#written.get(name)
    const isKnown = last?.pack === set.pack && last.environment === environment
    if (name === undefined || (isKnown && (holds || last.at > call.began.now))) return last?.writing
    const streams = streamsOf(call.hello, dependencies)
    writer.clear()
    writer
      .block(() => states.map(([slot, value]) => writer.u32(slot).u32(value)))
      .block(() => writer.bytes(streams).bytes(environment.variables.bytes))
      .block(() => writePaths(writer, dependencies.beforeSource(isOfSet(set)), installation))
      .block(() => {
        writer.text(set.pack).block(() => writer.u8(PATH_CHECKS.installation).text(installation))
        writer.block(() => set.positions.map((at) => writer.u32(at)))
        for (const [index, { at, isBaseName, suffix = '' }] of set.outputs.entries()) {
          writer.u32(at).u8(Number(isBaseName)).text(suffix)
          writer.u32(set.shared.outputs[index]?.mode ?? 0)
        }
      })
      .text(JSON.stringify(summaryOf(set, plan)))
    const id = hash('sha256', Buffer.concat([Buffer.from(set.pack), streams, environment.variables.values]), 'buffer')
    const version = newVersion(name, writer.written, id, '')
    if (version === undefined) return
    const writing = records.replace(name, withVersion(versionsIn(name, records.read(name)), version))
    const written = { pack: set.pack, environment, at: Number.POSITIVE_INFINITY, writing }
    this.#written.set(name, written)
    await writing
    written.at = clock.now()
  }
}

/** A part has the source, and the directories of the outputs, with every symlink on the way. A launcher checks the outputs. */
function isOfSet({ shared: { command, source, outputs } }: OptionSet): (observation: Observation) => boolean {
  const own = [source, ...outputs.map(({ path }) => path)].map((name) => inFolder(command.cwd, name))
  const folders = own.slice(1).map(folderOf)
  return ({ kind, path }) => !own.includes(path) && !(kind === 'real-path' && folders.includes(path))
}

function summaryOf({ positions, outputs, shared }: OptionSet, { call, environment }: PlanOfSet): SetSummary {
  return {
    ...summarizedCall(call),
    positions,
    outputs,
    destinations: environment.destinations,
    rememberedEnv: shared.rememberedEnv,
    facts: shared.command,
  }
}
