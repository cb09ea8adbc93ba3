import { isSha256, type Sha256Hex } from '../../base/data/digest.ts'
import {
  added,
  amount,
  both,
  cleanText,
  count,
  countUpTo,
  fields,
  flag,
  list,
  number,
  type Shape,
  type Shaped,
  text,
  word,
} from '../../base/data/shape.ts'
import { COMMAND_REASONS } from '../../execution/calls/command-log.ts'
import { COMMAND_RECORDS_MAX } from './command-constants.ts'
import { INPUTS_MAX } from './inputs.ts'

// The command runner sends four queries as JSON, and appends reports to the file that launchers use for their hits.
//
//   command-lookup      has the node write the record for a key. The answer tells whether there is one.
//   command-inner-call  asks what a compiler call has read; see inner-calls.ts.
//   command-ended       describes a successful run. It is answered when the node has read the outputs.
//   command-answer      asks again for an answer that was not ready; see slow-answers.ts.

export const isKey = (value: unknown): value is Sha256Hex => text(value) && isSha256(value)
export const many = <T>(item: Shape<T>) => list(item, 2 * INPUTS_MAX)
const texts = many(cleanText)

/** What every message says about its command. */
const isAboutCommand = fields({
  name: isKey,
  /** Where its lookup is, and the keys of the lists that have led there. */
  looked: isKey,
  lists: list(isKey, COMMAND_RECORDS_MAX),
  /** Whether it has a record of the kind `paused`. */
  isPaused: flag,
  /** No file that it writes has an earlier time. */
  writesFromMs: amount,
  /** The start of its command line. */
  command: text,
  cwd: cleanText,
  /** A report has only the variables that limit where data may go. */
  env: texts,
})
export type AboutCommand = Shaped<typeof isAboutCommand>

export const isLookup = both(isAboutCommand, fields({ context: texts, directories: texts, utcOffset: text }))
export type CommandQuery = Shaped<typeof isLookup>

/** `file` puts a new file at the path, and `overwrite` writes into the one that is there. */
export const isEffectKind = word('remove', 'directory', 'file', 'overwrite', 'append', 'symlink', 'mode', 'touch')
export const isMode = countUpTo(0o7777)
export const isPrint = fields({
  stream: (value): value is 1 | 2 => value === 1 || value === 2,
  hex: (value): value is string => text(value) && value.length % 2 === 0 && !/[^0-9a-f]/.test(value),
})

const isSeenEffect = fields({
  kind: isEffectKind,
  path: cleanText,
  /** Of a symlink. */
  target: cleanText,
  mode: isMode,
  size: count,
  /** What the command has written, without holes. */
  ranges: many(fields({ start: count, end: count })),
  /** Orders the times of the effects. */
  writtenNs: number,
})
export type SeenEffect = Shaped<typeof isSeenEffect>

export function hasContents({ kind }: Pick<SeenEffect, 'kind'>): boolean {
  return kind === 'file' || kind === 'overwrite' || kind === 'append'
}

export const isOutcome = both(
  isLookup,
  fields({
    argv: texts,
    cpuMs: amount,
    beganMs: amount,
    umask: count,
    /** Each input with a path, followed by its state before the run. */
    inputs: texts,
    /** Whether the last list has all of those, and they had the same states during the lookup. */
    isCovered: flag,
    /** A quick command is not cached. It is reported for the privacy of its outputs. */
    isQuick: flag,
    /** Whether an output has a time, an owner or a link that no hit could give it. Only a quick command is reported then. */
    hasSpecialOutput: flag,
    /** Whether it has a record of the kind `quick`. */
    isKnownAsQuick: flag,
    /** The files among its inputs as they were, with the times of their last write and change. */
    stamps: many(fields({ path: cleanText, size: count, timesMs: list(number, 2) })),
    /** The files that it has opened or started itself, and has not changed. */
    read: texts,
    /** The former contents of the texts that it has read and changed, in ASCII. */
    edited: texts,
    /** The paths that it has tried to write or remove, and at which there was nothing before and after. */
    temporary: texts,
    effects: many(isSeenEffect),
    /** The inputs without a path that it has used, and what the node has said about its inner calls. */
    learned: texts,
    /** The states of all inputs without a path, apart from variables. */
    facts: fields({ t: text, w: text, s: text, c: text, h: text, d: text }),
    prints: many(isPrint),
  }),
)
export type Outcome = Shaped<typeof isOutcome>

/** Such a command is not counted. The commands of the build tool that it starts are. */
export const BUILD_TOOL = 'build-tool'

export const isReportedRun = fields({
  reason: word(...COMMAND_REASONS, BUILD_TOOL),
  cause: text,
  cpuMs: amount,
  /** Set if this is what an earlier run has found, and the command is no longer observed. */
  isEarlier: added(flag),
})
export type ReportedRun = Shaped<typeof isReportedRun>

const isHit = fields({
  cpuMs: amount,
  /** The entries and blobs of the cache that it uses. */
  entries: many(isKey),
  blobs: many(isKey),
  /** The results of its compiles, which are needed again when it next has to run. */
  innerKeys: many(isKey),
  /** What its outputs inherit their privacy from. */
  folders: texts,
  files: texts,
  isPrivate: flag,
  /** `head` is the digest of an output's first bytes. */
  outputs: many(fields({ name: text, bytes: count, head: text })),
})
export type ReportedHit = Shaped<typeof isHit>

/** A report with neither part says that the command is about to run. */
export const isReport = both(isAboutCommand, fields({ ran: added(isReportedRun), hit: added(isHit) }))
