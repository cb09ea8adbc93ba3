import type { TreeFile } from '../../action/input-tree.ts'
import type { SyncFiles } from '../../base/files/sync-files.ts'
import type { CallFiles } from '../../contract/tool.ts'

/** One object that is rebuilt for no visible reason may be phony, such as a version stamp. */
const FORCED_MIN = 2

/** Tells which outputs a build will remake, from the reasons that it has had for remaking others. Paths are absolute. */
export class Outdated {
  readonly #files: Pick<SyncFiles, 'stat'>
  #makesMissing = false
  #headerChanged = false
  /** Compiles whose outputs were newer than all their inputs, as after a change of options or with `make -B`. */
  #forced = 0

  constructor({ files }: { readonly files: Pick<SyncFiles, 'stat'> }) {
    this.#files = files
  }

  /** Records a compile that the build asks for, before it runs. Returns whether it has a new kind of reason. */
  note({ source, output }: CallFiles, inputs: readonly TreeFile[]): boolean {
    const before = this.#state
    const madeAt = this.#writtenAt(output)
    if (madeAt === undefined) this.#makesMissing = true
    else if ((this.#writtenAt(source) ?? 0) > madeAt) return false
    else if (this.#hasNewer(inputs, madeAt)) this.#headerChanged = true
    else this.#forced += 1
    return before !== this.#state
  }

  /** `maybe` if that depends on the compile's headers. */
  isDue({ source, output }: CallFiles): 'yes' | 'no' | 'maybe' {
    const madeAt = this.#writtenAt(output)
    // In an incremental build, a source without an object is most likely not part of the build.
    if (madeAt === undefined) return this.#makesMissing ? 'yes' : 'no'
    if (this.#forced >= FORCED_MIN || (this.#writtenAt(source) ?? 0) > madeAt) return 'yes'
    return this.#headerChanged ? 'maybe' : 'no'
  }

  /** Whether an output is missing, or older than one of these inputs. */
  isOlder(output: string, inputs: readonly TreeFile[]): boolean {
    const madeAt = this.#writtenAt(output)
    return madeAt === undefined || this.#hasNewer(inputs, madeAt)
  }

  get #state(): string {
    return [this.#makesMissing, this.#headerChanged, this.#forced >= FORCED_MIN].join()
  }

  /** An input tree has whole seconds, so only files of the same second or later are looked at. */
  #hasNewer(inputs: readonly TreeFile[], madeAt: number): boolean {
    return inputs.some(
      ({ path, mtimeSeconds }) => 1000 * (mtimeSeconds + 1) > madeAt && (this.#writtenAt(path) ?? Infinity) > madeAt,
    )
  }

  #writtenAt(path: string): number | undefined {
    const found = this.#files.stat(path)
    return typeof found === 'object' ? found.mtimeMs : undefined
  }
}
