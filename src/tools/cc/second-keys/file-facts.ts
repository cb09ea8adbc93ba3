import type { TreeFile } from '../../../action/input-tree.ts'
import { lruCache } from '../../../base/collections/lru-cache.ts'
import { lazy } from '../../../base/collections/memoize.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { readingsOf } from '../includes/source-text.ts'
import { readingsWithoutComments } from '../includes/without-comments.ts'
import { LEXED_MAX_BYTES } from './comments.ts'
import type { Sources } from './source-digest.ts'
import { sourceLines, wordsIn } from './source-lines.ts'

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
