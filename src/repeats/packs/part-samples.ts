import type { Clock } from '../../base/clock.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import type { Sha256Hex } from '../../base/data/digest.ts'
import { isSettled } from '../../base/files/settled.ts'
import type { Logger } from '../../base/log.ts'
import type { Random } from '../../base/random.ts'
import type { Planned } from '../../contract/tool.ts'
import type { Call } from '../../execution/calls/call.ts'
import { unnoted } from '../../inputs/dependencies.ts'
import type { PathTable } from '../../inputs/path-table.ts'
import type { OptionSet } from './option-set.ts'
import { idOf, type Part } from './pack.ts'
import type { Packs } from './packs.ts'
import { filesOf } from './part-paths.ts'

export interface PartSamplesComponents {
  readonly clock: Pick<Clock, 'now'>
  readonly log: Logger
  readonly random: Random
  readonly table: PathTable
  readonly packs: Pick<Packs, 'find' | 'save'>
  /** Stops trusting a node. Never rejects. */
  readonly quarantine: (signer: string, reason: string) => Promise<void>
}

/** A sample reads headers that the node would not need otherwise, and costs as much as ten or twenty hits from parts. */
export const SAMPLE_EVERY = 64
const EXPECTED_MAX = 256
/** A later call is not the one whose launcher has checked the part, and may find other files. */
const CALL_DELAY_MAX_MS = 2_000

/** Has the node plan some calls whose parts came from elsewhere. A part that lacks an input would give stale hits. */
export class PartSamples {
  readonly #components: PartSamplesComponents
  /** The IDs of the parts that launchers have found to hold, and when, by the names of pack and part. */
  readonly #expected = lruCache<string, { readonly id: number; readonly at: number }>(EXPECTED_MAX)

  constructor(components: PartSamplesComponents) {
    this.#components = components
  }

  /** No signer can tell which ones will be drawn. */
  draw(names: readonly string[]): ReadonlySet<string> {
    const first = Number.parseInt(this.#components.random.hex(2), 16) % SAMPLE_EVERY
    return new Set(names.filter((_, at) => at % SAMPLE_EVERY === first))
  }

  /** Call this when a launcher has found a sampled part to hold. Returns the answer that sends it to the node. */
  expect(pack: Sha256Hex, part: Part): null {
    this.#expected.set(pack + part.name, { id: idOf(part), at: this.#components.clock.now() })
    return null
  }

  /** Compares the inputs of a planned call with those of the part that its launcher would have used. */
  async compare(set: OptionSet, call: Call, { action }: Planned): Promise<void> {
    const { packs, table, log, quarantine } = this.#components
    const expected = this.#expected.get(set.pack + set.part)
    if (expected === undefined) return
    this.#expected.delete(set.pack + set.part)
    if (call.began.now - expected.at > CALL_DELAY_MAX_MS) return
    const pack = packs.find(set.pack)
    const part = pack?.find(set.part, expected.id)
    const signer = part?.details.signer
    if (pack === undefined || part === undefined || signer === undefined) return
    const listed = filesOf(pack, part.checks)
    const paths = new Set(listed.map(({ path }) => path))
    const files = action.identity?.description.tree.files ?? []
    const missing = files.find(({ path }) => !paths.has(path))
    if (missing === undefined) return
    // An edit since the launcher's check would explain the difference.
    const isUnchanged = ({ path, digest }: (typeof files)[number]) => {
      const entry = table.file(path)
      if (table.content(entry)?.digest !== digest) return false
      return entry.stat !== undefined && isSettled(entry.stat, call.began.wallTime)
    }
    const isProven = unnoted(() => [...listed, ...files].every(isUnchanged))
    pack.remove((each) => each.details.signer === signer)
    packs.save(pack, 'now')
    if (!isProven) return
    log.warn('a list of inputs from another machine was incomplete', { signer })
    await quarantine(signer, 'it signed an incomplete list of the inputs of a compile')
  }
}
