import { isDeepStrictEqual } from 'node:util'
import type { AgentComponents } from '../agent/agent.ts'
import { isSha256, type Sha256Hex } from '../base/data/digest.ts'
import { parseJson } from '../base/data/json.ts'
import { LAUNCHERS_MAX } from '../base/limits/limits.ts'
import type { CallRecords } from '../cache/call-records.ts'
import { FROM_STORAGE } from '../cache/compile-cache.ts'
import type { ActionKey } from '../cache/digest.ts'
import type { PreviousActions } from '../cache/previous-actions.ts'
import type { Writing } from '../contract/action.ts'
import type { Call } from '../execution/calls/call.ts'
import type { Destinations } from '../execution/privacy/destinations.ts'
import { headDigest, wholeFile } from '../execution/privacy/file-parts.ts'
import { RepeatedBatch } from '../execution/privacy/privacy.ts'
import type { Speculator } from '../look-ahead/speculation/speculator.ts'
import type { PeerId } from '../protocols/mesh.ts'
import type { LoadInterest } from '../scheduler/peers/load-interest.ts'
import { isReportedSummary, reportedCall } from './hit-summary.ts'
import type { ImportedParts } from './packs/imported-parts.ts'
import type { Packs } from './packs/packs.ts'
import { type PartHit, PartReports } from './packs/part-summary.ts'
import { detailsOfVersion } from './record-details.ts'

export interface RepeatedHitsComponents
  extends Pick<
    AgentComponents,
    'clock' | 'privacy' | 'pendingOutputs' | 'jobs' | 'quiet' | 'buildObserver' | 'nameOf'
  > {
  readonly packs: Pick<Packs, 'find'>
  readonly imported: Pick<ImportedParts, 'takeSource'>
  readonly records: Pick<CallRecords, 'read' | 'use' | 'useResult'>
  readonly previousActions: Pick<PreviousActions, 'rememberLazily'>
  readonly loadInterest: Pick<LoadInterest, 'renew'>
  readonly noteRepeatedLink: (key: ActionKey) => void
  /** Takes a line that is not about a compiler call, and returns whether it was one. */
  readonly readOtherReport: (line: string, batch: RepeatedBatch) => boolean
  readonly speculator: Pick<Speculator, 'noteRepeated'> | undefined
}

interface Report {
  readonly startUs: number
  readonly name: string
  readonly crc: number
  readonly build: string | undefined
  /** The summary of a record, or the fields that `PartReports` reads. */
  readonly about: readonly string[]
}

/** What the reports of one read share. */
interface Batch {
  readonly privacy: RepeatedBatch
  /** One call for each build and directory, so that its destinations are chosen once. */
  readonly calls: Map<string, Call>
}

/** A hit whose launcher is putting the outputs in place. */
interface Begun extends PartHit {
  readonly name: Sha256Hex
  readonly call: Call
  /** Undefined if it is private. */
  readonly destinations: Destinations | undefined
  readonly writing: Writing
}

/** A launcher that takes longer to rename its outputs has been killed. */
const RENAME_MAX_MS = 60_000

/** Does for a hit that a launcher has reported all that the node does for one that it serves. */
export class RepeatedHits {
  readonly #components: RepeatedHitsComponents
  readonly #parts: PartReports
  /** By start and process ID, the oldest first. */
  readonly #begun = new Map<string, Begun>()
  /** When the last report was read, by `clock.now()`. */
  readAt = Number.NEGATIVE_INFINITY

  constructor(components: RepeatedHitsComponents) {
    this.#components = components
    this.#parts = new PartReports(components)
  }

  /** Takes lines that were all written before this call. Damaged ones are skipped. */
  read(lines: readonly string[]): void {
    const { clock, quiet, loadInterest } = this.#components
    const batch: Batch = { privacy: new RepeatedBatch(), calls: new Map() }
    this.readAt = clock.now()
    for (const line of lines) {
      if (this.#components.readOtherReport(line, batch.privacy)) continue
      const [start = '', pid, first = '', crc, build, ...about] = line.split('\t')
      const id = `${start} ${pid}`
      if (about.length > 0)
        this.#begin(id, { startUs: Number(start), name: first, crc: Number(crc), build, about }, batch)
      else if (first !== '') this.#end(id, Number(first) / 1000)
    }
    for (const [id, { call }] of this.#begun)
      if (this.#begun.size > LAUNCHERS_MAX || this.readAt - call.began.now > RENAME_MAX_MS) this.#end(id, -1)
    quiet.enter()()
    loadInterest.renew()
  }

  #begin(id: string, report: Report, batch: Batch): void {
    const { privacy, pendingOutputs } = this.#components
    const { startUs, name, crc, build, about } = report
    if (!isSha256(name) || !Number.isSafeInteger(startUs) || this.#begun.has(id)) return
    const hit = about.length > 1 ? this.#parts.read(name, crc, about) : this.#hitOfRecord(name, crc, about)
    if (hit === undefined) return
    const { summary, facts } = hit
    const began = { now: this.readAt, wallTime: Math.floor(startUs / 1000) }
    const alike = [build, summary.hello.cwd, ...summary.destinations].join('\0')
    const first = batch.calls.getOrInsertComputed(alike, () => reportedCall(summary, build, began))
    const call = { ...first, hello: { ...summary.hello, fileView: '', env: first.hello.env }, began, times: {} }
    const outputs = summary.outputs.map(({ name, bytes, file, head }) => ({
      name,
      bytes,
      digest: () => head ?? headDigest(wholeFile(file ?? '', bytes)),
    }))
    const headers = () => facts()?.tree.files.map(({ path }) => path)
    const allowed = privacy.noteRepeated(call, { ...summary.inputs, headers }, outputs, batch.privacy)
    const names = outputs.map((output) => output.name)
    const writing = pendingOutputs.begin(call.hello.cwd, names)
    const destinations = typeof allowed === 'string' ? undefined : allowed
    this.#begun.set(id, { name, call, summary, destinations, facts, writing })
  }

  #hitOfRecord(name: Sha256Hex, crc: number, [json = '']: readonly string[]): PartHit | undefined {
    const summary = parseJson(json)
    if (!isReportedSummary(summary)) return undefined
    return { summary, facts: factsOfVersion(this.#components.records, name, crc) }
  }

  #end(id: string, totalMs: number): void {
    const begun = this.#begun.get(id)
    if (begun === undefined) return
    this.#begun.delete(id)
    begun.writing.end()
    if (!(totalMs >= 0)) return
    this.#log(begun, totalMs, this.#use(begun))
  }

  /** Returns where the result has come from, if it was fetched ahead of this call. */
  #use({ name, call, summary, destinations, facts }: Begun): PeerId | undefined {
    const { records, privacy, previousActions, speculator, imported } = this.#components
    const { key, results, blobs, costMs, step, pastCompile } = summary
    records.use('records', name)
    for (const blob of blobs) records.use('blobs', blob)
    if (destinations !== undefined) privacy.noteResults([key], { call })
    // A node that has started in mid-build may find another storage than the call's.
    const storage = isDeepStrictEqual(destinations?.variables, summary.destinations) ? destinations?.storage : undefined
    let from = imported.takeSource(key)
    for (const result of results) {
      records.useResult(result.key)
      if (result.isShared && storage?.noteLocalHit(result.key, costMs)) from ??= FROM_STORAGE
    }
    if (summary.job.link) this.#components.noteRepeatedLink(key)
    if (step !== undefined) previousActions.rememberLazily(step, step.digest, facts)
    if (pastCompile !== undefined) speculator?.noteRepeated(call, pastCompile)
    return from
  }

  #log({ call, summary, destinations, facts }: Begun, totalMs: number, from: PeerId | undefined): void {
    const { jobs, buildObserver, privacy, nameOf } = this.#components
    const { hello, options, began } = call
    const { key, costMs, toolchains, pastCompile } = summary
    const job =
      from === undefined ? summary.job : { ...summary.job, place: { ...summary.job.place, name: nameOf(from) } }
    const [toolchain] = toolchains
    const startedAt = began.wallTime
    if (destinations !== undefined && pastCompile !== undefined && toolchain !== undefined) {
      buildObserver.ended({
        key,
        toolchain,
        invocation: pastCompile,
        env: pastCompile.env,
        get files() {
          return facts()?.tree.files ?? []
        },
        isRepeated: true,
        hello,
        compatible: pastCompile.compatible,
        variables: summary.destinations,
        place: job.place,
        startedAt,
        costMs,
      })
    }
    jobs.add(
      { ...job, build: options.build, startedAt, exitCode: 0, phases: { totalMs }, repeated: true },
      {
        cwd: hello.cwd,
        command: [hello.compiler, ...hello.args],
        output: pastCompile?.output,
        costMs,
        isPrivate: destinations === undefined,
        filesRead: () => privacy.filesRead({ call }, facts()?.tree.files),
        askedAt: startedAt,
        toolchains,
        isScripted: !summary.isTyped || options.build !== undefined,
      },
    )
  }
}

/** Thousands of these are kept, so it is made where it can capture nothing else. */
function factsOfVersion(records: Pick<CallRecords, 'read'>, name: Sha256Hex, crc: number): Begun['facts'] {
  return () => detailsOfVersion(records, name, crc)?.facts
}
