import { lruCache } from '../../../base/collections/lru-cache.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import type { Sha256Hex } from '../../../base/data/digest.ts'
import type { FileEntry } from '../../../inputs/entries.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import { readArchive } from '../../../toolchain/formats/archive.ts'
import { isElf } from '../../../toolchain/formats/elf.ts'
import { hasHiddenInputs } from './hidden-inputs.ts'
import type { LinkPart } from './link-part.ts'
import { LINK_LIMITS, LinkWalk, PARTS_MAX, TEST_LIMITS } from './link-walk.ts'
import { type LinkerAnswer, type LinkerAnswersComponents, linkerAnswer } from './linker-answers.ts'
import { type LinkerQuery, type LinkQuery, linkerQueryOf } from './linker-query.ts'

/** The files that a link reads, apart from the object compiled from its source. */
export interface LinkClosure {
  readonly files: readonly FileEntry[]
  /** Failed lookups. The linker would use a file that appeared at one of these paths. */
  readonly missing: readonly FileEntry[]
  /** Absent paths where a linker would take precedence over the one in `files`. These vary with PATH. */
  readonly absentLinkers: readonly FileEntry[]
  readonly answer?: Pick<LinkerAnswer, 'settings'>
}

export interface FoundLink extends LinkClosure {
  readonly answer: LinkerAnswer
  readonly linker: LinkerKind
  /** The objects and archives among `files`. */
  readonly linked: ReadonlyMap<FileEntry, LinkPart>
}

export interface LinkerKind {
  /** A string that the linker's own file contains, and a wrapper does not. */
  readonly signature: string
  /** Whether it reads the dependencies of shared libraries. Some versions of mold do. */
  readonly readsNeeded: boolean
  /** Whether it colours its messages at a terminal. */
  readonly colours: boolean
}

export const LLD_SIGNATURE = 'lld is a generic driver'
const BFD: LinkerKind = { signature: 'SEARCH_DIR("', readsNeeded: true, colours: false }
const LINKERS: readonly LinkerKind[] = [
  { signature: LLD_SIGNATURE, readsNeeded: false, colours: true },
  { signature: 'MOLD_REPRO', readsNeeded: true, colours: true },
  { signature: 'GNU gold (%s)', readsNeeded: false, colours: false },
  BFD,
]

/** A machine has a few linkers, each under several names. */
const LINKER_KIND = { of: linkerKind, keptMax: 256 }

/**
 * The include scanner's counterpart for links: finds a link's inputs without linking. They are the linker, `collect2`,
 * plugins, start files, objects, scripts, libraries and their dependencies, and each place where one was not found.
 *
 * The driver is asked once per kind of link which linker it would start and how, and the linker where it searches
 * (`--verbose`). The first `libx.so` or `libx.a` on that path counts, or only `libx.a` for a static link, and scripts
 * such as `libc.so` and thin archives are followed.
 *
 * The inputs are unknown with an option that `linker-options.ts` lacks, with scripts that `linker-script.ts` refuses,
 * with a linker that is a script or starts another program, and if a needed library is missing.
 */
export class LinkClosures {
  readonly #files: PathTable
  readonly #components: LinkerAnswersComponents
  readonly #hidesInputs = lruCache<Sha256Hex, boolean>(PARTS_MAX)

  constructor(components: LinkerAnswersComponents) {
    this.#files = components.files
    this.#components = components
  }

  /** Returns undefined if a file is missing or the linker may read unknown files. Synchronous when cached. */
  find(query: LinkQuery): FoundLink | undefined | Promise<FoundLink | undefined> {
    const linkerQuery = linkerQueryOf(query)
    if (linkerQuery === undefined) return undefined
    const answer = linkerAnswer(this.#components, query, linkerQuery)
    const walk = (found: LinkerAnswer | undefined) => found && this.#walk(query, linkerQuery, found)
    return answer instanceof Promise ? answer.then(walk) : walk(answer)
  }

  #walk({ cwd, pass, invocation }: LinkQuery, linkerQuery: LinkerQuery, answer: LinkerAnswer): FoundLink | undefined {
    const isTest = invocation.source !== undefined
    const linker = this.#files.fact(this.#files.lookup(answer.linker, pass), LINKER_KIND) ?? 'unknown'
    // A test's result has one output, and its key does not cover what lld finds through `#pragma comment(lib)`.
    if (linker === 'unknown' || (isTest && (linker !== BFD || answer.call.extraOutputs.length > 0))) return undefined
    if (linker === BFD && answer.linkerFolders.length === 0) return undefined
    const limits = isTest ? TEST_LIMITS : LINK_LIMITS
    const { readsNeeded } = linker
    const walk = new LinkWalk(this.#files, { cwd, pass, query: linkerQuery, answer, limits, readsNeeded })
    if (!walk.run()) return undefined
    const absentLinkers = answer.absentLinkers.map((path) => this.#files.lookup(path, pass))
    const optimizes = isTest && invocation.args.some((arg) => arg.startsWith('-flto'))
    const programs = optimizes ? this.#ltoPrograms(answer, walk, pass) : []
    if (programs === undefined) return undefined
    const files = [...walk.files, ...programs.filter(({ state }) => state !== 'absent')]
    const missing = [...walk.missing, ...programs.filter(({ state }) => state === 'absent')]
    return { files, missing, absentLinkers, answer, linker, linked: walk.linked }
  }

  /** Where gcc's programs for LTO are or would be. Undefined for another LTO, or if an object makes it use further files. */
  #ltoPrograms({ call, programs }: LinkerAnswer, { linked }: LinkWalk, pass: number): FileEntry[] | undefined {
    if (!call.plugins.some((path) => path.endsWith('/liblto_plugin.so'))) return undefined
    if ([...this.searchHiddenInputs(linked.keys())].includes(true)) return undefined
    return programs
      .filter((path) => /[/-](?:lto1|lto-wrapper|as|specs)$/.test(path))
      .map((path) => this.#files.lookup(path, pass))
  }

  /**
   * Searches objects and archives for hidden inputs, as they are now. Yields false before each step, so that the caller
   * can pause, and ends with true if a file has any, cannot be read, or has changed since this call.
   */
  searchHiddenInputs(entries: Iterable<FileEntry>): Iterable<boolean> {
    const objects = [...entries].map((entry) => [entry, this.#files.content(entry)?.digest] as const)
    return { [Symbol.iterator]: () => this.#search(objects) }
  }

  *#search(objects: readonly (readonly [FileEntry, Sha256Hex | undefined])[]): Generator<boolean> {
    for (const [entry, digest] of objects) {
      if (digest === undefined) return yield true
      let hides = this.#hidesInputs.get(digest)
      if (hides === undefined) {
        const file = this.#files.content(entry)?.digest === digest ? this.#files.bytes(entry) : undefined
        if (file === undefined) return yield true
        hides = false
        for (const object of readArchive(asBuffer(file))?.members ?? [asBuffer(file)]) {
          yield false
          hides ||= hasHiddenInputs(object)
        }
        this.#hidesInputs.set(digest, hides)
      }
      if (hides) return yield true
    }
  }
}

/** Recognizes a real linker. A wrapper could pass any arguments to the linker that it starts. */
function linkerKind(bytes: Buffer): LinkerKind | 'unknown' {
  return (isElf(bytes) && LINKERS.find(({ signature }) => bytes.includes(signature))) || 'unknown'
}
