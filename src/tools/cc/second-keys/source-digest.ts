import type { TreeFile } from '../../../action/input-tree.ts'
import { digestFiles, factsOf, type Rename } from '../../../action/tree-files.ts'
import { lruCache } from '../../../base/collections/lru-cache.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { type Sha256Hex, sha256 } from '../../../base/data/digest.ts'
import { readingsOf } from '../includes/source-text.ts'
import { findComments, isPlainComment, LEXED_MAX_BYTES, lineEnd } from './comments.ts'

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
  // `#pragma once` takes files with equal contents for one, so these count as they are.
  const [seen, twins] = [new Set<string>(), new Set<string>()]
  for (const { digest } of files) (seen.has(digest) ? twins : seen).add(digest)
  const blanked: TreeFile[] = []
  for (const [index, file] of files.entries()) {
    const known = BLANKED.get(file) ?? blankedFile(sources, file, index)
    if (known === undefined || known === 'reads-comments') return undefined
    blanked.push(twins.has(file.digest) || (index > 0 && !factsOf(file).isHeader) ? file : known)
  }
  return digestFiles(blanked, false, rename)
}

const BLANKED = new WeakMap<TreeFile, TreeFile | 'reads-comments'>()
/** The sources and headers of a few large projects. A file's object is replaced whenever it is touched. */
const BY_DIGEST = lruCache<Sha256Hex, Sha256Hex | 'reads-comments'>(20_000)

function blankedFile({ contents }: Sources, file: TreeFile, index: number): TreeFile | 'reads-comments' | undefined {
  let digest = BY_DIGEST.get(file.digest)
  if (digest === undefined) {
    const bytes = contents(index)
    if (bytes === undefined) return undefined
    digest = readingsOf(bytes).some(readsComments) ? 'reads-comments' : (blankedDigest(bytes) ?? file.digest)
    BY_DIGEST.set(file.digest, digest)
  }
  const blanked = digest === 'reads-comments' ? 'reads-comments' : { ...file, digest }
  BLANKED.set(file, blanked)
  return blanked
}

/** `#embed` may take a header for data, and a pragma may make clang check documentation comments. */
function readsComments(text: string): boolean {
  if (text.includes('embed') && /(?:#|%:|\*\/)[ \t]*embed\b/.test(text)) return true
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
