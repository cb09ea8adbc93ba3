import { isSha256 } from '../base/data/digest.ts'
import { added, count, fields, flag, inJson, number, type Shaped, text, word } from '../base/data/shape.ts'
import type { Moment } from '../cache/cacheable.ts'
import { isActionKey } from '../cache/digest.ts'
import { type Call, callOf, isTypedByUser } from '../execution/calls/call.ts'
import { isToolchain, many } from './record-format.ts'
import { RecordingLauncher } from './recording-launcher.ts'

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

/** A call without what may differ between the calls that use one record. */
export function summarizedCall(call: Call): Pick<HitSummary, 'hello' | 'isTyped'> {
  const { env: _env, fileView: _view, realCwd: _cwd, utcOffsetSeconds: _offset, record: _record, ...hello } = call.hello
  return { hello, isTyped: isTypedByUser({ ...call, options: { ...call.options, build: undefined } }) }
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
  key: isActionKey,
  toolchains: many(isToolchain),
  results: many(fields({ key: isActionKey, isShared: flag })),
  blobs: many(isSha256),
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

/** The call that a launcher has repeated, as far as its report describes it. */
export function reportedCall(
  { hello: summarized, destinations }: Pick<ReportedSummary, 'hello' | 'destinations'>,
  build: string | undefined,
  began: Moment,
): Call {
  const hello = { ...summarized, fileView: '', env: [...(build ? [`HG_BUILD=${build}`] : []), ...destinations] }
  return callOf(hello, began, new RecordingLauncher(hello))
}
