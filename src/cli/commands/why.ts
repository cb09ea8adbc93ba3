import { printable } from '../../base/printable.ts'
import { fields, nullable, number, text } from '../../base/shape.ts'
import { resolveUserPath } from '../../base/user-path.ts'
import { TIDY_SUFFIX } from '../../scheduler/calls/job-log.ts'
import type { SentGuess } from '../../scheduler/privacy/source-records.ts'
import { isJobStatus, type JobStatus } from '../../status/job-listing.ts'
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
    const isFound = nullable(isJobStatus)
    const job =
      (await ask('last-compile', isFound, { source: resolveUserPath(cwd, argument) })) ??
      (await ask('last-compile', isFound, { source: argument }))
    if (job === undefined) throw noNode()
    // A node before 0.5.0 does not know this query.
    const lastGuess = (source: string) => ask('last-guess', nullable(isSentGuess), source).catch(() => undefined)
    const guess = (await lastGuess(resolveUserPath(cwd, argument))) ?? (await lastGuess(argument))
    if (job === null && !guess) {
      const hint = 'build it with `hgbuild`; only compiles that went through this machine’s node are recorded'
      throw new CommandError(EXIT.failed, `${argument} was not compiled in the last 30 days`, hint)
    }
    const [now, paint] = [clock.wallTime(), paintFor(terminal.columns, env)]
    terminal.out(job ? whyText(job, now, paint) : `No build compiled ${argument} in the last 30 days.\n`)
    if (guess)
      terminal.out(
        `${paint.strong('Sent as a guess:')} to ${printable(guess.peer)}, at ${dayAndTime(guess.at, now)}.\n`,
      )
    return EXIT.ok
  },
}

/** Explains where a job ran, why, why it missed the cache, and what to do. `now` is in milliseconds since 1970. */
export function whyText(job: JobStatus, now: number, paint: Paint = PLAIN): string {
  const { subject, startedAt, peer, cache, producer, compatible, reason, phases } = job
  const file = paint.strong(printable(subject))
  const when = `${elapsed(phases['totalMs'] ?? 0)}, at ${dayAndTime(startedAt, now)}`
  const made = job.link ? 'linked' : subject.endsWith(TIDY_SUFFIX) ? 'checked' : 'compiled'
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
  const local = reason === null || job.link ? undefined : localReason(reason, job.cause)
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
  ]
  return `${lines.join('\n')}\n${compiler}`
}
