import type { StatTrust } from '../base/stat-trust.ts'
import type { PathTable } from '../inputs/path-table.ts'
import { digestOfFile, type FileStamp } from './toolchain-files.ts'
import type { ToolchainDependencies } from './toolchain-kind.ts'

export interface ToolchainContentsComponents {
  readonly statTrust: Pick<StatTrust, 'compilerPeriod' | 'proves'>
  readonly table: PathTable
}

type Entry = Pick<ToolchainDependencies, 'files'>

/** Notices changes to those files of a compiler whose stamps prove nothing, by hashing them again in each build. */
export class ToolchainContents {
  readonly #components: ToolchainContentsComponents
  readonly #identified = new WeakMap<Entry, Promise<string | undefined>>()
  readonly #checks = new WeakMap<Entry, { readonly period: number; readonly isSame: Promise<boolean> }>()

  constructor(components: ToolchainContentsComponents) {
    this.#components = components
  }

  /** Call this when a compiler has just been identified, while the digests of its files are still known. */
  record(entry: Entry): void {
    if (!this.#areProved(entry)) this.#identified.set(entry, this.#digestsOf(entry))
  }

  /** Whether the files, whose stamps are unchanged, still have the recorded contents. */
  async areUnchanged(entry: Entry): Promise<boolean> {
    const identified = this.#identified.get(entry)
    if (identified === undefined) return this.#areProved(entry)
    const period = this.#components.statTrust.compilerPeriod()
    const last = this.#checks.get(entry)
    if (last?.period === period) return last.isSame
    const isSame = Promise.all([identified, this.#digestsOf(entry)]).then(([then, now]) => !!now && then === now)
    this.#checks.set(entry, { period, isSame })
    return isSame
  }

  #areProved({ files }: Entry): boolean {
    return files.every((file) => this.#isProof(file))
  }

  #isProof({ path, dev, ctimeNs }: FileStamp): boolean {
    return this.#components.statTrust.proves(path, { dev: Number(dev), ctimeMs: Number(ctimeNs) / 1e6 })
  }

  /** Undefined if a file cannot be read. */
  #digestsOf({ files }: Entry): Promise<string | undefined> {
    const { table } = this.#components
    return Promise.all(files.map((file) => (this.#isProof(file) ? '' : digestOfFile(table, file)))).then(
      (all) => all.join(),
      () => undefined,
    )
  }
}
