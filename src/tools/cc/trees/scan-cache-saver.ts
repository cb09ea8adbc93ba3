import { startRepeating } from '../../../base/async/repeat.ts'
import { messageOf } from '../../../base/errors.ts'
import { replaceFile } from '../../../base/files/replace-file.ts'
import { SAVE_MEMORY_INTERVAL_MS, SAVED_MEMORY_MAX_BYTES } from '../../../base/limits/limits.ts'
import { disk } from '../../../inputs/reads.ts'
import type { ClientHost } from '../../host.ts'
import { decodeMemory, encodeMemory, NOTHING_SAVED, type SavedMemory } from '../includes/saved-memory.ts'
import type { TreeMemory } from './tree-builder.ts'

export interface MemoryFile {
  /** Must be in a directory that only the user can write to. */
  readonly file: string
  /** The hybridgrid version. A file saved by another release is ignored. */
  readonly version: string
}

type ScanCacheSaverComponents = Pick<ClientHost, 'clock' | 'log'> & { readonly trees: TreeMemory }

/** Loads the scan cache that an earlier run saved. Empty if the file is missing or corrupt. */
export function readMemory({ file, version }: MemoryFile): SavedMemory {
  const bytes = disk.read(file, SAVED_MEMORY_MAX_BYTES)
  return (bytes && decodeMemory(bytes, version)) ?? NOTHING_SAVED
}

/** Saves the tree builder's scan cache for the next run, periodically and on shutdown. This is only an optimization. */
export class ScanCacheSaver {
  readonly #components: ScanCacheSaverComponents
  readonly #init: MemoryFile
  #saved: number
  #stopRepeating: (() => Promise<void>) | undefined

  constructor(components: ScanCacheSaverComponents, init: MemoryFile) {
    this.#components = components
    this.#init = init
    this.#saved = components.trees.learned()
  }

  start(): void {
    this.#stopRepeating ??= startRepeating(this.#components.clock, SAVE_MEMORY_INTERVAL_MS, () => this.#save())
  }

  /** Resolves once the cache has been saved. */
  async stop(): Promise<void> {
    if (this.#stopRepeating === undefined) return
    await this.#stopRepeating()
    this.#stopRepeating = undefined
    await this.#save()
  }

  async #save(): Promise<void> {
    const { trees, log } = this.#components
    const { file, version } = this.#init
    const learned = trees.learned()
    if (learned === this.#saved) return
    this.#saved = learned
    try {
      await replaceFile(file, encodeMemory(trees.memory(), version))
    } catch (error) {
      log.debug('the scan cache could not be saved', { why: messageOf(error) })
    }
  }
}
