import { sha256 } from '../../../../base/data/digest.ts'
import { messageOf } from '../../../../base/errors.ts'
import { FORMAT_VERSIONS } from '../../../../base/state/format-versions.ts'
import { SavedState, type SavedStateComponents, type StateFile } from '../../../../base/state/saved-state.ts'
import type { Queries } from '../../../../toolchain/queries.ts'
import type { MachOLink } from './mach-o-linkers.ts'

export interface LinkerVerdictsComponents extends SavedStateComponents {
  readonly queries: Queries
  /** Holds the digests of the setups that have passed, one on each line. */
  readonly file: StateFile
  readonly probe: (link: MachOLink) => Promise<string | undefined>
}

/** A machine has a few linkers, and uses each with a few targets. */
const VERDICTS_MAX = 256
/** A probe may have failed for lack of time or space. */
const RETRY_AFTER_MS = 3_600_000

/** Probes each Mach-O linker once, in the background, and remembers which have passed. */
export class LinkerVerdicts {
  readonly #components: LinkerVerdictsComponents
  readonly #saved: SavedState
  #passed: readonly string[]

  constructor(components: LinkerVerdictsComponents) {
    this.#components = components
    const lines = new TextDecoder().decode(components.file.read()).split('\n')
    this.#passed = lines.filter((line) => /^[\da-f]{64}$/.test(line)).slice(-VERDICTS_MAX)
    this.#saved = new SavedState(components, () => Buffer.from(this.#passed.join('\n')))
  }

  /** Whether the linker has passed: a promise while its probe runs, which the first call starts. Never rejects. */
  of(link: MachOLink): boolean | Promise<boolean> {
    const key = sha256(JSON.stringify([FORMAT_VERSIONS['probed-linkers'], link.setup]))
    if (this.#passed.includes(key)) return true
    return this.#components.queries.ask({
      kind: 'linker probe',
      inputs: [key],
      dependsOn: 'nothing',
      argv: [],
      parse: () => this.#probe(key, link),
      isFailure: (hasPassed) => !hasPassed,
      retryMs: RETRY_AFTER_MS,
    })
  }

  async #probe(key: string, link: MachOLink): Promise<boolean> {
    const { log, probe } = this.#components
    const why = await probe(link).catch(messageOf)
    const linker = link.command.program
    if (why === undefined) {
      this.#passed = [...this.#passed, key].slice(-VERDICTS_MAX)
      void this.#saved.save().catch(() => undefined) // It has been logged.
      log.info('a linker passed its probe, so its links are cached', { linker })
    } else {
      log.warn('a linker failed its probe, so its links are not cached', { linker, why })
    }
    return why === undefined
  }
}
