import { added, fields, flag, list, nullable, number, type Shaped, text, word } from '../base/data/shape.ts'

/** Whether and how a node compiles ahead of builds. */
export const isAheadStatus = fields({
  on: flag,
  /** The number of directories watched for saved files. */
  folders: number,
  /** Why no more directories can be watched (`ENOSPC`, `EMFILE`), or null. */
  refused: nullable(text),
  /** Compiles that are under way. */
  running: number,
})
export type AheadStatus = Shaped<typeof isAheadStatus>

/** One progress message for clients that watch a directory. */
const isAheadMessage = fields({
  kind: word('begun', 'said', 'done'),
  /** `begun`: absolute paths. */
  saved: added(list(text, Number.POSITIVE_INFINITY)),
  /** `said`: the compiler's diagnostics for a source, and its working directory. */
  source: added(text),
  cwd: added(text),
  text: added(text),
  /** `done`: the number of compiles, or that no peer could run them. */
  compiled: added(number),
  why: added(word('compiled', 'no-peers')),
})
export type AheadMessageStatus = Shaped<typeof isAheadMessage>

export const isAheadNews = fields({
  /** The sequence number of the last message, to be passed with the next request. */
  last: number,
  words: list(isAheadMessage, Number.POSITIVE_INFINITY),
})
