import { AgingMap } from '../../base/aging-map.ts'
import type { Clock } from '../../base/clock.ts'
import type { Sha256Hex } from '../../base/digest.ts'
import { absolutePath } from '../includes/header-name.ts'
import { type FileEntry, KnownFiles } from '../includes/known-files.ts'
import type { ChangeTimes, SyncFiles } from '../includes/sync-files.ts'
import type { ToolchainProcesses } from '../toolchain/toolchain-process.ts'
import type { TreeFile } from '../trees/input-tree.ts'
import { readArchive } from './archive.ts'
import { hasHiddenInputs } from './hidden-inputs.ts'
import { LinkClosures, type LinkerKind } from './link-closure.ts'
import type { LinkPart } from './link-part.ts'
import type { LinkQuery } from './linker-question.ts'

export interface LinkInputsComponents {
  readonly clock: Clock
  readonly files: SyncFiles
  readonly processes: ToolchainProcesses
}

/** Files as they were at one moment. Their paths are as a program opens them, and their times are left out. */
export interface FileSnapshot {
  readonly files: readonly TreeFile[]
  readonly changes: readonly ChangeTimes[]
}

export interface LinkSnapshot extends FileSnapshot {
  readonly linker: LinkerKind
  /** The sizes and times of further programs and their libraries, which are too large to hash. */
  readonly programs: string
  /** The main output first. */
  readonly outputs: readonly string[]
  /** Whether no object makes the link use further files. This reads all new objects, and yields to other work. */
  isComplete(): Promise<boolean>
}

/** Verdicts on objects and archives, about 100 bytes each: those of several large projects. */
const VERDICTS_MAX = 32_768
/** How long the search for hidden inputs may block the agent at a time. */
const SEARCH_SLICE_MS = 10

/** Takes snapshots of what links without a source read. */
export class LinkInputs {
  readonly #clock: Clock
  readonly #files: KnownFiles
  readonly #closures: LinkClosures
  readonly #hidesInputs = new AgingMap<Sha256Hex, boolean>(VERDICTS_MAX / 2)
  #epoch = 0

  constructor({ clock, files: disk, processes }: LinkInputsComponents) {
    this.#clock = clock
    this.#files = new KnownFiles({ files: disk, clock })
    this.#closures = new LinkClosures({ files: this.#files, disk, processes, clock })
  }

  /** Undefined if the inputs are not all known. */
  async ofLink(query: Omit<LinkQuery, 'epoch'>): Promise<LinkSnapshot | undefined> {
    const epoch = ++this.#epoch
    const found = await this.#closures.find({ ...query, epoch })
    if (found === undefined) return undefined
    const { answer, linker, linked } = found
    const snapshot = this.#snapshot(found.files, linked)
    const [output = 'a.out', ...overriding] = answer.call.outputs
    if (snapshot === undefined || overriding.length > 0) return undefined
    const stamps = answer.programs.flatMap((path) => {
      const { stat } = this.#files.lookup(path, epoch)
      return stat === undefined ? [] : [[path, stat.size, stat.mtimeMs, stat.ctimeMs]]
    })
    const objects = [...linked.keys()].map((entry) => ({ entry, digest: this.#files.content(entry)?.digest }))
    return {
      ...snapshot,
      linker,
      programs: JSON.stringify(stamps),
      outputs: [output, ...answer.call.extraOutputs],
      isComplete: () => this.#areComplete(objects),
    }
  }

  /** Those of the files that exist. Undefined if one cannot be read. */
  ofFiles(cwd: string, names: readonly string[]): FileSnapshot | undefined {
    const epoch = ++this.#epoch
    const entries = names.map((name) => this.#files.lookup(absolutePath(cwd, name), epoch))
    return this.#snapshot(entries.filter(({ state }) => state !== 'absent'))
  }

  #snapshot(entries: readonly FileEntry[], parts?: ReadonlyMap<FileEntry, LinkPart>): FileSnapshot | undefined {
    const files: TreeFile[] = []
    const changes: ChangeTimes[] = []
    for (const entry of entries) {
      const content = this.#files.content(entry)
      if (content === undefined || entry.stat === undefined) return undefined
      const part = parts?.get(entry)
      const digest = part?.kind === 'archive' ? part.digest : content.digest
      files.push({ path: entry.path, digest, bytes: content.bytes, mtimeSeconds: 0 })
      changes.push(entry.stat)
    }
    return { files, changes }
  }

  async #areComplete(objects: readonly { entry: FileEntry; digest: Sha256Hex | undefined }[]): Promise<boolean> {
    let sliceEnd = 0
    for (const { entry, digest } of objects) {
      if (digest === undefined) return false
      let hides = this.#hidesInputs.get(digest)
      if (hides === undefined) {
        const file = this.#files.content(entry)?.digest === digest ? this.#files.bytes(entry) : undefined
        if (file === undefined) return false
        const bytes = Buffer.from(file.buffer, file.byteOffset, file.length)
        hides = false
        for (const object of readArchive(bytes)?.members ?? [bytes]) {
          if (this.#clock.now() >= sliceEnd) {
            await this.#clock.sleep(0)
            sliceEnd = this.#clock.now() + SEARCH_SLICE_MS
          }
          hides ||= hasHiddenInputs(object)
        }
        this.#hidesInputs.set(digest, hides)
      }
      if (hides) return false
    }
    return true
  }
}
