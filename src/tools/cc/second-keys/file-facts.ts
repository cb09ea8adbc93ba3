import type { TreeFile } from '../../../action/input-tree.ts'
import { lruCache } from '../../../base/collections/lru-cache.ts'
import { lazy } from '../../../base/collections/memoize.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { readingsOf } from '../includes/source-text.ts'
import { readingsWithoutComments } from '../includes/without-comments.ts'
import { LEXED_MAX_BYTES } from './comments.ts'
import type { Sources } from './source-digest.ts'
import { type SourceLines, sourceLines, wordsIn } from './source-lines.ts'

/** What a key from preprocessed text needs to know of a file. Each part is worked out when it is first needed. */
export interface FileFacts {
  readonly bytes: number
  /** Undefined if it has to count as a whole. */
  readonly lines: () => SourceLines | undefined
  /** All that are outside its comments. */
  readonly words: () => ReadonlySet<string>
  /** The same without the lines that define or undefine a macro. */
  readonly wordsOutsideMacros: () => ReadonlySet<string>
  readonly testsForHeaders: () => boolean
  /** Whether it has a condition that earlier declarations can change, which only the compiler proper sees. */
  readonly dependsOnDeclarations: () => boolean
}

export const ASKS_FOR_DECLARATION =
  /__is_identifier|__has_(?:constexpr_)?builtin\b(?<!(?:define|ifn?def|defined)[ \t(]{1,9}\w{13,23})(?![ \t]*\([ \t]*__builtin_)/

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
  const mentions = (pattern: RegExp) => lazy(() => readingsOf(bytes).some((text) => pattern.test(text)))
  const facts = {
    bytes: bytes.length,
    lines: lazy(() => (bytes.length > LEXED_MAX_BYTES ? undefined : sourceLines(asBuffer(bytes).toString('latin1')))),
    words: lazy(() => new Set(readingsWithoutComments(bytes).flatMap(wordsIn))),
    wordsOutsideMacros: lazy(
      () => new Set(readingsWithoutComments(bytes).flatMap((text) => wordsIn(text.replace(MACRO_LINES, '')))),
    ),
    testsForHeaders: mentions(/__has_include/),
    dependsOnDeclarations: mentions(ASKS_FOR_DECLARATION),
  }
  FACTS.set(digest, facts)
  return facts
}
