import type { PlacedPart, TreeFile } from '../action/input-tree.ts'
import type { RunFile, RunRequest, RunTree } from '../action/runner.ts'
import type { ByteBudget } from '../base/async/byte-budget.ts'
import { withDeadline } from '../base/async/deadline.ts'
import { disposable } from '../base/async/disposable.ts'
import type { Clock } from '../base/clock.ts'
import { type Sha256Hex, sha256 } from '../base/data/digest.ts'
import { CONTENTS_WAIT_MS, INPUT_MAX_BYTES, TRANSFER_CHUNK_BYTES, TREE_ROUNDS_MAX } from '../base/limits/limits.ts'
import { CompileCodecError, decodeContentsHeader, encodeCompileReply } from '../protocols/compile.ts'
import { decompress } from '../protocols/compression.ts'
import type { MeshSession } from '../protocols/mesh.ts'
import { receiveBytes } from '../protocols/transfer.ts'
import type { ReceivedTree } from '../protocols/tree-dictionary.ts'
import type { OwnFiles } from './own-files.ts'
import { refused } from './worker-tool.ts'

/** The worker's blob store. */
export interface Contents {
  has(digest: Sha256Hex): boolean
  /** Stores bytes that have this digest. Resolves to false if there is no room. */
  write(digest: Sha256Hex, bytes: Uint8Array): Promise<boolean>
  /** A blob's path relative to the runner's content directory. Undefined if it is not stored. */
  file(digest: Sha256Hex): string | undefined
  /** Protects these blobs from eviction until the returned function is called. */
  hold(digests: Iterable<Sha256Hex>): () => void
}

export interface TreeIntakeComponents {
  readonly clock: Clock
  readonly contents: Contents
  readonly own: Pick<OwnFiles, 'bytes'>
  /** Memory for contents on their way. */
  readonly memory: ByteBudget
}

/** An input tree whose contents have all arrived. */
export interface TakenTree {
  readonly tree: Omit<RunTree, 'view'>
  /** Files that came with the request and are not in the store yet. */
  readonly files: RunRequest['files']
  /** Lets its contents be evicted again. */
  release(): void
}

/** Receives the contents of input trees. Each blob is fetched once, however many clients and compiles need it. */
export class TreeIntake {
  readonly #components: TreeIntakeComponents
  /** Blobs that some client is sending. Each promise settles when the transfer has ended, well or not. */
  readonly #arriving = new Map<Sha256Hex, Promise<unknown>>()

  constructor(components: TreeIntakeComponents) {
    this.#components = components
  }

  /** Receives the `part` of a tree that the sandbox lacks. Rejects with a refusal if its contents are wrong. */
  async take(session: MeshSession, requested: ReceivedTree, part: PlacedPart, signal: AbortSignal): Promise<TakenTree> {
    const { contents } = this.#components
    const source = this.#sentSource(requested, part)
    const stored = source === undefined ? part : { ...part, files: part.files.filter((file) => file !== source.file) }
    const release = contents.hold(part.files.map(({ digest }) => digest))
    try {
      await this.#gather(session, requested, stored, signal)
      if (source !== undefined) this.#storeLater(source)
      const tree = { ...stored, sourceOf: (file: RunFile) => this.#sourceOf(file), client: session.peer }
      const files = source
        ? [{ path: source.file.path, bytes: source.bytes, mtimeSeconds: source.file.mtimeSeconds }]
        : []
      return { tree, files, release }
    } catch (error) {
      release()
      throw error
    }
  }

  /** The source, if it came with the request. It then reaches the compiler without going through the store. */
  #sentSource({ files: [file], source }: ReceivedTree, part: PlacedPart): SentSource | undefined {
    if (file === undefined || source === undefined || this.#components.contents.has(file.digest)) return undefined
    if (sha256(source) !== file.digest) throw refused('malformed')
    return part.files.includes(file) ? { file, bytes: source } : undefined
  }

  /** Stores the source in the background, for compiles of the same file with other options. */
  #storeLater({ file, bytes }: SentSource): void {
    const { clock, contents } = this.#components
    void clock.sleep(0).then(() => contents.write(file.digest, bytes))
  }

  async #gather(session: MeshSession, requested: ReceivedTree, part: PlacedPart, signal: AbortSignal): Promise<void> {
    for (let round = 0; ; round += 1) {
      const lacking = this.#lacking(part.files)
      if (lacking.length === 0) return
      if (round === TREE_ROUNDS_MAX) throw refused('tree-refused') // The store has no room for them.
      // Another client's transfer is waited for only once, because it may never end.
      const arriving = round === 0 ? lacking.flatMap(({ digest }) => this.#arriving.get(digest) ?? []) : []
      const mine = round === 0 ? lacking.filter(({ digest }) => !this.#arriving.has(digest)) : lacking
      if (mine.length > 0) {
        const fetching = this.#fetch(session, requested, mine, signal).finally(() => {
          for (const { digest } of mine) this.#arriving.delete(digest)
        })
        for (const { digest } of mine) this.#arriving.set(digest, fetching) // Other requests wait for it.
        await fetching
      }
      if (arriving.length === 0) continue
      const waiting = withDeadline(this.#components.clock, CONTENTS_WAIT_MS, signal, () => Promise.allSettled(arriving))
      await waiting.catch(() => signal.throwIfAborted())
    }
  }

  /** The files whose blobs are missing, one for each digest. */
  #lacking(files: readonly TreeFile[]): readonly TreeFile[] {
    const lacking = new Map<Sha256Hex, TreeFile>()
    for (const file of files) if (!this.#components.contents.has(file.digest)) lacking.set(file.digest, file)
    return [...lacking.values()]
  }

  /**
   * Takes files from this machine's own disk if they are equal there, as in `/usr/include`, and otherwise from the
   * client.
   */
  async #fetch(
    session: MeshSession,
    requested: ReceivedTree,
    files: readonly TreeFile[],
    signal: AbortSignal,
  ): Promise<void> {
    const { contents, own } = this.#components
    const wanted: TreeFile[] = []
    for (const file of files) {
      const bytes = isSystemHeader(file.path) ? own.bytes(file) : undefined
      if (bytes === undefined || !(await contents.write(file.digest, bytes))) wanted.push(file)
    }
    if (wanted.length === 0) return
    const total = wanted.reduce((sum, { bytes }) => sum + bytes, 0)
    if (total > INPUT_MAX_BYTES) throw refused('too-large')
    const giveBack = this.#components.memory.take(total)
    if (giveBack === undefined) throw refused('busy')
    using _memory = disposable(giveBack)
    const numberOf = new Map(requested.files.map((file, index) => [file, requested.numbers[index] ?? 0]))
    const lacking = wanted.map((file) => ({ ...file, number: numberOf.get(file) ?? 0 }))
    const received = await askForContents(session, lacking, signal)
    for (const [at, { digest }] of wanted.entries()) await contents.write(digest, received[at] ?? new Uint8Array())
  }

  #sourceOf({ digest }: RunFile): string {
    const from = this.#components.contents.file(digest)
    if (from === undefined) throw refused('tree-refused')
    return from
  }
}

/** Asks the client for files by their numbers. Resolves to their contents, each verified against its digest. */
export async function askForContents(
  session: MeshSession,
  files: readonly { readonly number: number; readonly digest: Sha256Hex; readonly bytes: number }[],
  signal: AbortSignal,
): Promise<readonly Uint8Array[]> {
  const total = files.reduce((sum, { bytes }) => sum + bytes, 0)
  await session.write(encodeCompileReply({ status: 'lacking', files: files.map(({ number }) => number) }), signal)
  const frame = await session.read(TRANSFER_CHUNK_BYTES, signal)
  if (frame === undefined) throw refused('malformed')
  const { bytes, sentBytes } = decodeContentsHeader(frame, total)
  // Not a refusal: what follows could not be told from the next request.
  if (bytes !== total) throw new CompileCodecError({ code: 'COMPILE_FIELD_BAD', field: 'bytes' }, 'other contents')
  const contents = split(await decompress(await receiveBytes(session, sentBytes, signal), bytes), files)
  if (contents.some((content, at) => sha256(content) !== files[at]?.digest)) throw refused('malformed')
  return contents
}

/** Cuts the concatenated contents of files apart. */
export function split(all: Uint8Array, files: readonly { readonly bytes: number }[]): readonly Uint8Array[] {
  let end = 0
  return files.map(({ bytes }) => {
    end += bytes
    return all.subarray(end - bytes, end)
  })
}

interface SentSource {
  readonly file: TreeFile
  readonly bytes: Uint8Array
}

/** The only directories whose files are compared with this machine's own. A client cannot probe other paths. */
const SYSTEM_FOLDERS = ['/usr/include/', '/usr/local/include/'] as const

function isSystemHeader(path: string): boolean {
  return SYSTEM_FOLDERS.some((folder) => path.startsWith(folder))
}
