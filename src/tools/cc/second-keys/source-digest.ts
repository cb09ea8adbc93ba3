import type { TreeFile } from '../../../action/input-tree.ts'
import { digestFiles, factsOf, type Rename } from '../../../action/tree-files.ts'
import { lruCache } from '../../../base/collections/lru-cache.ts'
import { lazy } from '../../../base/collections/memoize.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { type Sha256Hex, sha256 } from '../../../base/data/digest.ts'
import { readingsOf } from '../includes/source-text.ts'
import { readingsWithoutComments } from '../includes/without-comments.ts'
import { findComments, isPlainComment, LEXED_MAX_BYTES, lineEnd } from './comments.ts'
import { BOM, sourceLines, wordsIn } from './source-lines.ts'

/** The files of a compile. `contents` has those that still match their digests. */
export interface Sources {
  readonly files: readonly TreeFile[]
  contents(index: number): Uint8Array | undefined
}

/**
 * A digest of a compile's files that leaves out the words in their comments. It needs no preprocessor, because each file is
 * read only once for all compiles. Undefined if a file has changed, or if the comments may be read after all.
 */
export function digestWithoutComments(sources: Sources, rename?: Rename): Sha256Hex | undefined {
  const { files } = sources
  const all: BlankedFile[] = []
  for (const [index, file] of files.entries()) {
    const known = BLANKED.get(file) ?? blankedFile(sources, file, index)
    if (known === undefined || known.readsComments) return undefined
    all.push(known)
  }
  // `#pragma once` takes files with equal contents for one, so these count as they are.
  const [seen, twins] = [new Set<string>(), new Set<string>()]
  for (const { digest } of files) (seen.has(digest) ? twins : seen).add(digest)
  if (all.some(({ withoutBom }) => withoutBom !== undefined && seen.has(withoutBom))) return undefined
  const blanked = files.map((file, index) =>
    twins.has(file.digest) || (index > 0 && !factsOf(file).isHeader) ? file : (all[index]?.file ?? file),
  )
  return digestFiles(blanked, false, rename)
}

interface BlankedContents {
  readonly digest: Sha256Hex
  readonly readsComments: boolean
  /** For a file with a byte order mark, the digest of the rest. gcc takes a file with these contents for its twin. */
  readonly withoutBom: Sha256Hex | undefined
}

type BlankedFile = BlankedContents & { readonly file: TreeFile }

const BLANKED = new WeakMap<TreeFile, BlankedFile>()
/** The sources and headers of a few large projects. A file's object is replaced whenever it is touched. */
const BY_DIGEST = lruCache<Sha256Hex, BlankedContents>(20_000)

function blankedFile({ contents }: Sources, file: TreeFile, index: number): BlankedFile | undefined {
  let known = BY_DIGEST.get(file.digest)
  if (known === undefined) {
    const bytes = contents(index)
    if (bytes === undefined) return undefined
    const hasBom = asBuffer(bytes).toString('latin1', 0, BOM.length) === BOM
    known = {
      digest: blankedDigest(bytes) ?? file.digest,
      readsComments: readingsOf(bytes).some(readsComments),
      withoutBom: hasBom ? sha256(bytes.subarray(BOM.length)) : undefined,
    }
    BY_DIGEST.set(file.digest, known)
  }
  const blanked = { ...known, file: { ...file, digest: known.digest } }
  BLANKED.set(file, blanked)
  return blanked
}

/** `#embed` may take a header for data, and a pragma may make clang check documentation comments. */
function readsComments(text: string): boolean {
  if (text.includes('embed') && /(?:(?:#|%:|\*\/)[ \t]*|__has_)embed\b/.test(text)) return true
  return (text.includes('documentation') || text.includes('everything')) && ENABLES_DOCUMENTATION.test(text)
}

const ENABLES_DOCUMENTATION =
  /W(?<!ignored[ \\"]{1,8}-W)(?:documentation|everything)|\w ?\((?:documentation|everything)[\w-]*\)/

/** Keeps each comment's lines and indentation, which some warnings depend on, and all of one that has code after it. */
function blankedDigest(bytes: Uint8Array): Sha256Hex | undefined {
  if (bytes.length > LEXED_MAX_BYTES) return undefined
  const text = asBuffer(bytes).toString('latin1')
  const comments = findComments(text)
  if (comments === undefined) return undefined
  const kept = [WORDS]
  let keptUntil = 0
  for (const { from, to } of comments) {
    const comment = text.slice(from, to)
    if (!isPlainComment(comment) || /[^ \t\r]/.test(text.slice(to, lineEnd(text, to)))) continue
    kept.push(text.slice(keptUntil, from + 2), comment.replace(/\S(?:.*\S)?/g, WORDS))
    keptUntil = to
  }
  return sha256(Buffer.from(kept.join('') + text.slice(keptUntil), 'latin1'))
}

/** Stands for the words in a comment's line. A text with this character has no comments found in it. */
const WORDS = '\0'

/** What a key from preprocessed text needs to know of a file. Each part is worked out when it is first needed. */
export type FileFacts = Readonly<ReturnType<typeof factsIn>>

/** A comment or a raw string may end in a line that only looks like a definition. */
const MACRO_LINES = /^[ \t]*#[ \t]*(?:define|undef)[ \t](?!.*(?:\*\/|\)[^\s()\\]{0,16}")).*/gm

/** The headers that the compiles of one part of a build have in common. Their facts take several times this much memory. */
const FILES_MAX_BYTES = 8 * 1024 * 1024
const FACTS = lruCache<TreeFile['digest'], FileFacts>(FILES_MAX_BYTES, ({ bytes }) => bytes)

/** Undefined if the file has changed. */
export function fileFacts({ files, contents }: Sources, index: number): FileFacts | undefined {
  const digest = files[index]?.digest
  const known = digest && FACTS.get(digest)
  const bytes = known ? undefined : contents(index)
  if (digest === undefined || bytes === undefined) return known
  const facts = factsIn(bytes)
  FACTS.set(digest, facts)
  return facts
}

function factsIn(bytes: Uint8Array) {
  const outsideMacros = () => readingsWithoutComments(bytes).map((text) => text.replace(MACRO_LINES, ''))
  const matches = new Map<string, boolean>()
  return {
    bytes: bytes.length,
    /** Undefined if it has to count as a whole. */
    lines: lazy(() => (bytes.length > LEXED_MAX_BYTES ? undefined : sourceLines(asBuffer(bytes).toString('latin1')))),
    /** All that are outside its comments. */
    words: lazy((): ReadonlySet<string> => new Set(readingsWithoutComments(bytes).flatMap(wordsIn))),
    /** The same without the lines that define or undefine a macro. */
    wordsOutsideMacros: lazy((): ReadonlySet<string> => new Set(outsideMacros().flatMap(wordsIn))),
    testsForHeaders: lazy(() => readingsOf(bytes).some((text) => text.includes('__has_include'))),
    /** Whether a pattern matches outside its comments and its definitions of macros. */
    matchesOutsideMacros: (pattern: RegExp) =>
      matches.getOrInsertComputed(pattern.source, () => outsideMacros().some((text) => pattern.test(text))),
  }
}
