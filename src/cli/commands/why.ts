import { existsSync } from 'node:fs'
import { basename } from 'node:path'
import { printable } from '../../base/printable.ts'
import { fields, nullable, number, text } from '../../base/shape.ts'
import { parseSubject } from '../../base/tool-names.ts'
import { TOOL_PROGRAMS } from '../../base/tool-programs.ts'
import { resolveUserPath } from '../../base/user-path.ts'
import type { SentGuess } from '../../scheduler/privacy/source-records.ts'
import { isLastCall, type LastCall } from '../../status/job-listing.ts'
import { localReason, missOfJob, REMOTE_EXPLANATION } from '../../status/reasons.ts'
import type { Command } from '../command.ts'
import { CommandError, noNode } from '../command-error.ts'
import { EXIT } from '../exit-codes.ts'
import { type Paint, PLAIN, paintFor } from '../terminal/paint.ts'
import { dayAndTime, elapsed } from '../terminal/wording.ts'

const isSentGuess = fields<SentGuess>({ peer: text, at: number })

export const why: Command = {
  words: ['why'],
  summary: 'explain where a file was last compiled or linked, and why',
  argument: 'FILE',
  flags: [],
  run: async ({ argument }, { ask, clock, cwd, env, terminal }) => {
    if (argument === undefined) {
      throw new CommandError(EXIT.usage, 'no file was named', 'name a source file, as in `hg why main.c`')
    }
    const path = resolveUserPath(cwd, argument)
    const lastCall = (source: string) => ask('last-compile', nullable(isLastCall), { source })
    const exact = await lastCall(path)
    if (exact === undefined) throw noNode()
    const namesake = exact ? undefined : await lastCall(argument)
    // A name that is no file here may be that of a source in any directory.
    const isSearch = !exact && !existsSync(path)
    const job = isSearch ? namesake : exact
    // A node before 0.5.0 does not know this query.
    const lastGuess = (source: string) => ask('last-guess', nullable(isSentGuess), source).catch(() => undefined)
    const guess = await lastGuess(job?.path ?? (isSearch ? argument : path))
    if (!job && !guess) {
      const hint = namesake?.path
        ? `another file of that name was: ${printable(namesake.path)}`
        : 'build it with `hgbuild`; only compiles that went through this machine’s node are recorded'
      throw new CommandError(EXIT.failed, `${argument} was not compiled in the last 30 days`, hint)
    }
    const [now, paint] = [clock.wallTime(), paintFor(terminal.columns, env)]
    terminal.out(job ? whyText(job, now, paint) : `No build compiled ${argument} in the last 30 days.\n`)
    if (isSearch) terminal.out(`${paint.strong('Found by name:')} ${printable(job?.path ?? 'in another directory')}\n`)
    if (guess)
      terminal.out(
        `${paint.strong('Sent as a guess:')} to ${printable(guess.peer)}, at ${dayAndTime(guess.at, now)}.\n`,
      )
    return EXIT.ok
  },
}

/** Explains where a job ran, why, why it missed the cache, and what to do. `now` is in milliseconds since 1970. */
export function whyText(job: LastCall, now: number, paint: Paint = PLAIN): string {
  const { subject, startedAt, peer, cache, producer, compatible, reason, phases } = job
  // The subject of a call with several sources is the compiler, or only the first of them.
  const { path = subject } = job
  const file = paint.strong(printable(basename(subject).startsWith(basename(path)) ? subject : path))
  const when = `${elapsed(phases['totalMs'] ?? 0)}, at ${dayAndTime(startedAt, now)}`
  const made = verbOf(job)
  const compiler =
    compatible === undefined
      ? ''
      : `${paint.strong('Compiler:')} a compatible ${printable(compatible)}; the object is not byte-equal to a local one.\n`
  if (cache !== null) {
    const elsewhere = cache === 'storage' ? 'the storage' : `the cache of ${printable(cache)}`
    const from = cache === 'local' ? 'this machine’s cache' : elsewhere
    const madeBy =
      producer === undefined ? 'unknown, because an earlier version stored or relayed it' : printable(producer)
    return `${file} was not ${made}: ${from} had the result (${when}).\n${paint.strong('Produced by:')} ${madeBy}.\n${compiler}`
  }
  const local = reason === null || job.link ? undefined : localReason(reason, job.cause, parseSubject(subject).tool)
  const missed = missOfJob(job)
  const lines = [
    `${file} was ${made} on ${printable(peer ?? 'this machine')} (${when}).`,
    ...(peer === null ? [] : [`${paint.strong('Why remotely:')} ${REMOTE_EXPLANATION}.`]),
    ...(phases['callMs'] === undefined
      ? []
      : [`  It began before the build asked for it, which then waited ${elapsed(phases['callMs'])}.`]),
    ...(local === undefined ? [] : [`${paint.strong('Why locally:')} ${local.why}.`, `  ${local.remedy}`]),
    ...(missed === undefined
      ? []
      : [`${paint.strong('Why not from the cache:')} ${printable(missed.why)}.`, `  ${printable(missed.remedy)}`]),
    ...cureLines(job, paint),
  ]
  return `${lines.join('\n')}\n${compiler}`
}

function verbOf({ link, subject, reason }: LastCall): string {
  if (link) return 'linked'
  if (!TOOL_PROGRAMS[parseSubject(subject).tool].isCompiler) return 'checked'
  return reason === 'preprocess-only' ? 'preprocessed' : 'compiled'
}

function cureLines({ cure }: LastCall, paint: Paint): readonly string[] {
  if (cure === undefined) return []
  const cause = cure.cause === 'debug-info' ? 'debug information (`-g`)' : '`assert` or `__FILE__`'
  const otherwise =
    cure.cause === 'debug-info'
      ? 'Build without debug information (`-g0`).'
      : 'Name sources and include directories by relative paths.'
  return [
    `${paint.strong('Why not shared between directories:')} ${cause} can put the directory’s path into the object.`,
    cure.options.length === 0
      ? `  A prefix map is not enough here. ${otherwise}`
      : `  Add \`${printable(cure.options.join(' '))}\`, and likewise in each other directory.`,
  ]
}
