import { existsSync } from 'node:fs'
import { basename } from 'node:path'
import { printable } from '../../base/data/printable.ts'
import { fields, nullable, number, text } from '../../base/data/shape.ts'
import { resolveUserPath } from '../../base/launcher/user-path.ts'
import { parseSubject } from '../../base/programs/tool-names.ts'
import { TOOL_PROGRAMS } from '../../base/programs/tool-programs.ts'
import type { SharingAdvice } from '../../cache/miss-reason.ts'
import type { SentGuess } from '../../execution/privacy/source-records.ts'
import { isBuildStatus } from '../../status/history/builds.ts'
import { isLastCall, type LastCall } from '../../status/job-listing.ts'
import { describeMiss, REMOTE_EXPLANATION, reasonsOfJob } from '../../status/reasons.ts'
import { SUMMARY_ADVICE } from '../build/summary-advice.ts'
import { type Command, type Context, JSON_FLAG } from '../command.ts'
import { CommandError, EXIT, noNode } from '../exit-codes.ts'
import { type Paint, PLAIN, paintFor } from '../terminal/paint.ts'
import { dayAndTime, elapsed } from '../terminal/wording.ts'
import { findHeader, headerText, unknownHeader } from './headers.ts'
import { whyBuild } from './why-build.ts'

/** Nobody waits for an edit that compiles sooner. */
const SLOW_EDIT_MS = 500

const isSentGuess = fields<SentGuess>({ peer: text, at: number })

export const why: Command = {
  words: ['why'],
  summary: 'explain a build’s duration, or where a file was compiled and why',
  argument: '[FILE|NUMBER]',
  notes:
    'By default, it explains the last build. FILE is a source, an object or a header. `hg builds` lists the numbers of the others.',
  flags: [JSON_FLAG],
  run: async (call, context) => {
    const { argument, flags } = call
    const { ask, clock, cwd, env, terminal } = context
    if (argument === undefined) return whyBuild(call, context)
    const path = resolveUserPath(cwd, argument)
    if (/^[1-9]\d{0,14}$/.test(argument) && !existsSync(path)) return whyBuild(call, context, Number(argument))
    const lastCall = (source: string) => ask('last-compile', nullable(isLastCall), { source })
    const exact = await lastCall(path)
    if (exact === undefined) throw noNode()
    const namesake = exact ? undefined : await lastCall(argument)
    // A name that is no file here may be that of a source in any directory.
    const isSearch = !exact && !existsSync(path)
    const job = isSearch ? namesake : exact
    const lastGuess = (source: string) => ask('last-guess', nullable(isSentGuess), source)
    const guess = await lastGuess(job?.path ?? (isSearch ? argument : path))
    const header = job || guess ? null : await findHeader(context, argument)
    if (header !== null) {
      const paint = paintFor(terminal.columns, env)
      terminal.out(
        flags.json === true
          ? `${JSON.stringify({ job: null, guess: null, ...header })}\n`
          : headerText(header, cwd, paint),
      )
      return EXIT.ok
    }
    if (!job && !guess) {
      if (/\.h(?:h|pp|xx)?$/.test(argument)) throw unknownHeader(argument)
      if (/(?<!\b(?:lib|main|build))\.rs$/.test(argument))
        throw new CommandError(
          EXIT.failed,
          `${argument} is not the root of a crate that was compiled in the last 30 days`,
          'for a module, name the `lib.rs` or `main.rs` of its crate',
        )
      const hint = namesake?.path
        ? `another file of that name was: ${printable(namesake.path)}`
        : 'build it with `hgbuild`; only compiles that went through this machine’s node are recorded'
      throw new CommandError(EXIT.failed, `${argument} was not compiled in the last 30 days`, hint)
    }
    if (flags.json === true) {
      terminal.out(`${JSON.stringify({ job: job ?? null, guess: guess ?? null })}\n`)
      return EXIT.ok
    }
    const [now, paint] = [clock.wallTime(), paintFor(terminal.columns, env)]
    terminal.out(job ? whyText(job, now, paint) : `No build compiled ${argument} in the last 30 days.\n`)
    if (isSearch) terminal.out(`${paint.strong('Found by name:')} ${printable(job?.path ?? 'in another directory')}\n`)
    if (guess && !(job && (await isOutdated(ask, guess, job))))
      terminal.out(
        `${paint.strong('Compiled ahead:')} sent to ${printable(guess.peer)}, at ${dayAndTime(guess.at, now)}.\n`,
      )
    return EXIT.ok
  },
}

/** Whether a guess belongs to an earlier build. For a file that is now compiled locally, it still shows what once left. */
async function isOutdated(ask: Context['ask'], { at }: SentGuess, job: LastCall): Promise<boolean> {
  if (job.reason !== null) return false
  const build = await ask('build', nullable(isBuildStatus), { build: job.build })
  return at < (build ?? job).startedAt
}

/** Explains where a job ran, why, why it missed the cache, and what to do. `now` is in milliseconds since 1970. */
export function whyText(job: LastCall, now: number, paint: Paint = PLAIN): string {
  const { subject, startedAt, peer, cache, producer, compatible, phases } = job
  // The subject of a call with several sources is the compiler, or only the first of them.
  const { path = subject } = job
  const file = paint.strong(printable(basename(subject).startsWith(basename(path)) ? subject : path))
  const when = `${elapsed(phases['totalMs'] ?? 0)}, at ${dayAndTime(startedAt, now)}`
  const made = verbOf(job)
  const compiler =
    compatible === undefined
      ? ''
      : `${paint.strong('Compiler:')} a compatible ${printable(compatible)}; the object is not byte-equal to a local one.\n`
  const { local, missed, sharing, noTree } = reasonsOfJob(job)
  const explained = (heading: string, text: typeof local) =>
    text === undefined
      ? []
      : [`${paint.strong(heading)} ${printable(text.why)}.`, ...(text.remedy ? [`  ${printable(text.remedy)}`] : [])]
  const unlisted = explained('Why its headers are not known in advance:', noTree)
  if (cache !== null) {
    const elsewhere = cache === 'storage' ? 'the storage' : `the cache of ${printable(cache)}`
    const from = cache === 'local' ? 'this machine’s cache' : elsewhere
    if (job.onSave)
      return `${file} was ${made}${producer ? ` on ${printable(producer)}` : ''} when you saved, so ${from} had the result (${when}).\n${compiler}`
    const madeBy =
      producer === undefined ? 'unknown, because an earlier version stored or relayed it' : printable(producer)
    const lines = [
      `${file} was not ${made}: ${from} had the result (${when}).`,
      ...(job.noEffect === undefined
        ? []
        : [`${paint.strong('No effect:')} ${printable(harmlessChange(job.noEffect))}.`]),
      `${paint.strong('Produced by:')} ${madeBy}.`,
      ...unlisted,
    ]
    return `${lines.join('\n')}\n${compiler}`
  }
  const lines = [
    `${file} was ${made} on ${printable(peer ?? 'this machine')} (${when}).`,
    ...(peer === null ? [] : [`${paint.strong('Why remotely:')} ${REMOTE_EXPLANATION}.`]),
    ...(phases['callMs'] === undefined
      ? []
      : [`  It began before the build asked for it, which then waited ${elapsed(phases['callMs'])}.`]),
    ...explained('Why locally:', job.link ? undefined : local),
    ...explained('Why not from the cache:', missed),
    ...unlisted,
    ...explained('Why not shared between directories:', sharing && qualified(sharing, job)),
    ...(job.suitsIncremental && (phases['totalMs'] ?? 0) >= SLOW_EDIT_MS
      ? [`${paint.strong('To shorten it:')} ${SUMMARY_ADVICE['incremental']}.`]
      : []),
  ]
  return `${lines.join('\n')}\n${compiler}`
}

/** `change` is the reason that a miss would have had. */
function harmlessChange(change: string): string {
  const described = /^(?:source|header|arguments)-changed/.test(change) ? describeMiss(change)?.why : undefined
  return `${described ?? 'its files or options differ from those of an earlier compile'}, but the result is the same`
}

/** Someone who has never built these files elsewhere need not learn about prefix maps. */
function qualified(sharing: SharingAdvice, { miss }: LastCall): SharingAdvice {
  if (miss === 'other-directory' || sharing.isTemporary) return sharing
  const remedy = `This matters only if you or a colleague build the same files in another directory. ${sharing.remedy}`
  return { ...sharing, remedy }
}

function verbOf({ link, subject, reason }: LastCall): string {
  if (link) return 'linked'
  if (!TOOL_PROGRAMS[parseSubject(subject).tool].isCompiler) return 'checked'
  return reason === 'preprocess-only' ? 'preprocessed' : 'compiled'
}
