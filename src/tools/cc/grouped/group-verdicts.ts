import { RunningTasks } from '../../../base/async/running-tasks.ts'
import { lruCache } from '../../../base/collections/lru-cache.ts'
import { fields, nullable, type Shaped, text } from '../../../base/data/shape.ts'
import { messageOf } from '../../../base/errors.ts'
import { FORMAT_VERSIONS } from '../../../base/state/format-versions.ts'
import type { SavedStateComponents } from '../../../base/state/saved-state.ts'
import { SavedMap } from '../../../cache/saved-map.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { SharedCommand } from './group-command.ts'

export interface GroupVerdictsComponents extends SavedStateComponents {
  readonly probe: (command: Pick<SharedCommand, 'argv' | 'env'>, signal: AbortSignal) => Promise<string | undefined>
}

/** A compiler in one mode of preprocessing. */
export interface Preprocessor {
  readonly toolchain: Pick<Toolchain, 'id' | 'version'>
  readonly compiler: string
  /** What follows `-E`. */
  readonly mode: readonly string[]
  readonly env: readonly string[]
}

/** Raise it when the file or the probe changes. */
const FORMAT = FORMAT_VERSIONS['groups.cbor']
const VERDICTS_MAX = 64
const RETRY_MS = 600_000
/** Many times the sources between two samples. */
const WITHDRAWABLE_MAX = 2_000

/** `failure` is null for a pass. A probe's key is the toolchain and the mode, and a sample's the toolchain alone. */
const isVerdict = fields({ key: text, failure: nullable(text) })

/** Which compilers may preprocess in groups: those that have passed the probe and every sample since. Kept across restarts. */
export class GroupVerdicts {
  readonly #components: GroupVerdictsComponents
  readonly #verdicts: SavedMap<Shaped<typeof isVerdict>>
  readonly #probedAt = lruCache<string, number>(VERDICTS_MAX)
  #made: { readonly id: string; readonly withdraw: () => void }[] = []
  readonly #tasks = new RunningTasks()
  readonly #stopping = new AbortController()

  constructor(components: GroupVerdictsComponents) {
    this.#components = components
    const file = { field: 'verdicts', header: { format: FORMAT } }
    this.#verdicts = new SavedMap(components, { shape: isVerdict, keyOf: ({ key }) => key, max: VERDICTS_MAX, ...file })
  }

  /** False until the probe has passed, which the first call starts. */
  allows(preprocessor: Preprocessor): boolean {
    const now = this.#components.clock.now()
    const key = keyOf(preprocessor)
    const failure = this.#failureOf(preprocessor)
    if (failure === undefined && now - (this.#probedAt.get(key) ?? Number.NEGATIVE_INFINITY) >= RETRY_MS) {
      this.#probedAt.set(key, now)
      void this.#tasks.track(this.#probe(preprocessor))
    }
    return failure === null
  }

  /** Why a compiler gets no groups, if so. Runs the probe unless there is a verdict. */
  async whyNot(preprocessor: Preprocessor): Promise<string | undefined> {
    const failure = this.#failureOf(preprocessor)
    return failure === undefined ? this.#tasks.track(this.#probe(preprocessor)) : (failure ?? undefined)
  }

  /** Calls `withdraw` if a sample of this compiler differs, or already has. */
  onRejected({ id }: Preprocessor['toolchain'], withdraw: () => void): void {
    if (this.#verdicts.get(id) !== undefined) withdraw()
    else if (this.#made.push({ id, withdraw }) > WITHDRAWABLE_MAX) this.#made.shift()
  }

  /** Turns groups off for good, and withdraws what they have made. */
  reject({ id, version }: Preprocessor['toolchain'], why: string): void {
    const { log } = this.#components
    log.warn('a compiler no longer preprocesses in groups; rebuild what it has built', { version, why })
    this.#verdicts.set({ key: id, failure: why })
    for (const made of this.#made) if (made.id === id) made.withdraw()
    this.#made = this.#made.filter((made) => made.id !== id)
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.flush()
  }

  /** Resolves when the running probes have ended and their verdicts are saved. */
  async flush(): Promise<void> {
    await this.#tasks.ended()
    await this.#verdicts.flush()
  }

  #failureOf(preprocessor: Preprocessor): string | null | undefined {
    return this.#verdicts.get(preprocessor.toolchain.id)?.failure ?? this.#verdicts.get(keyOf(preprocessor))?.failure
  }

  /** Never rejects. */
  async #probe(preprocessor: Preprocessor): Promise<string | undefined> {
    const { log, probe } = this.#components
    const { toolchain, compiler, mode, env } = preprocessor
    let why: string | undefined
    try {
      why = await probe({ argv: [compiler, '-E', ...mode], env }, this.#stopping.signal)
      this.#stopping.signal.throwIfAborted()
      this.#verdicts.set({ key: keyOf(preprocessor), failure: why ?? null })
    } catch (error) {
      why = messageOf(error)
    }
    log.info(`a compiler ${why ? 'cannot' : 'can'} preprocess in groups`, { version: toolchain.version, why })
    return why
  }
}

function keyOf({ toolchain, mode }: Preprocessor): string {
  return [toolchain.id, '-E', ...mode].join(' ')
}
