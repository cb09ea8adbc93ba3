import { AgingMap } from '../../base/aging-map.ts'
import { isLargeSettled, isSettled } from '../../base/settled.ts'
import type { FileStat } from '../../base/sync-files.ts'
import { isSameFile } from '../../base/sync-files.ts'
import type { ToolComponents } from '../../scheduler/planning/tool.ts'

/** The sources and outputs of a few large workspaces. */
const FILES_MAX = 32_768

/** Remembers what was computed from a file until that changes. */
export class FileFacts<Fact> {
  readonly #components: Pick<ToolComponents, 'clock' | 'treeFiles'>
  readonly #compute: (path: string, stat: FileStat) => Promise<Fact>
  readonly #known = new AgingMap<string, { readonly stat: FileStat; readonly fact: Promise<Fact | undefined> }>(
    FILES_MAX,
  )

  constructor(
    components: Pick<ToolComponents, 'clock' | 'treeFiles'>,
    compute: (path: string, stat: FileStat) => Promise<Fact>,
  ) {
    this.#components = components
    this.#compute = compute
  }

  /** Undefined unless it is a regular file that can be read. */
  async of(path: string): Promise<Fact | undefined> {
    const { clock, treeFiles } = this.#components
    const stat = treeFiles.stat(path)
    if (typeof stat !== 'object' || stat.kind !== 'file') return undefined
    const known = this.#known.get(path)
    if (known !== undefined && isSameFile(known.stat, stat)) return known.fact
    const fact = this.#compute(path, stat).catch(() => void this.#known.delete(path))
    const now = clock.wallTime()
    if (isSettled(stat, now) || isLargeSettled(stat, now)) this.#known.set(path, { stat, fact })
    return fact
  }
}
