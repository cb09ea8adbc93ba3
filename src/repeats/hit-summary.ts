import { isSha256, type Sha256Hex } from '../base/data/digest.ts'
import {
  added,
  count,
  fields,
  flag,
  inJson,
  list,
  number,
  type Shape,
  type Shaped,
  text,
  word,
} from '../base/data/shape.ts'
import { RECORD_MAX_BYTES } from '../base/launcher/record-constants.ts'
import type { ActionKey } from '../cache/digest.ts'
import type { LauncherHello } from '../execution/calls/launcher-connection.ts'
import type { ToolchainId } from '../toolchain/toolchain.ts'

const many = <T>(item: Shape<T>) => list(item, RECORD_MAX_BYTES)
const isDigest = (value: unknown): value is Sha256Hex => text(value) && isSha256(value)
const isKey = (value: unknown): value is ActionKey => isDigest(value)

export const isSummarizedHello = fields({
  type: word('hello'),
  version: count,
  tool: text,
  compiler: text,
  calledAs: added(text),
  cwd: text,
  args: many(text),
  umask: count,
  stderrIsTerminal: flag,
  stdoutIsTerminal: added(flag),
  streamsAreSeparate: added(flag),
  jobserverIsClosed: added(flag),
  announcesPlace: flag,
})

/** A hello without what may differ between the calls that use one record. */
export function summarizedHello(hello: LauncherHello): Shaped<typeof isSummarizedHello> {
  const { env: _env, fileView: _view, realCwd: _cwd, utcOffsetSeconds: _offset, record: _record, ...rest } = hello
  return rest
}

/** All that the node needs to account for a hit that a launcher has repeated. It has no variable that could be secret. */
const isSummary = fields({
  hello: isSummarizedHello,
  job: fields({
    subject: text,
    compile: flag,
    link: added(flag),
    place: fields({
      at: word('cache'),
      name: text,
      producer: added(fields({ id: text, name: text })),
      compatible: added(text),
    }),
  }),
  /** Whether a user has typed it, provided that it belongs to no build. */
  isTyped: flag,
  costMs: number,
  key: isKey,
  toolchains: many((value): value is ToolchainId => text(value)),
  results: many(fields({ key: isKey, isShared: flag })),
  blobs: many(isDigest),
  /** The contents of each are in the cache's `file`, or else `head` is the digest by which privacy knows them. */
  outputs: many(fields({ name: text, bytes: count, file: added(text), head: added(text) })),
  inputs: fields({ folders: many(text), files: many(text), args: added(many(text)) }),
  /** The variables that name its mesh and storage. */
  destinations: many(text),
  step: added(fields({ cwd: text, source: text, output: text, digest: added(text) })),
  pastCompile: added(fields({ source: text, output: text, env: added(many(text)), compatible: flag })),
})

export type HitSummary = Shaped<typeof isSummary>

export const isReportedSummary = inJson(isSummary)
export type ReportedSummary = Shaped<typeof isReportedSummary>
