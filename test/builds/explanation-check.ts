import { fields, list, nullable, text } from '../../src/base/data/shape.ts'
import { inFolder } from '../../src/base/paths/file-name.ts'
import type { AskAgent } from '../../src/cli/agent-client.ts'
import { whyText } from '../../src/cli/commands/why.ts'
import { isJobList, isLastCall, type JobStatus } from '../../src/status/job-listing.ts'

const ANY_LENGTH = Number.POSITIVE_INFINITY
const isCommandList = list(fields({ cwd: text, words: list(text, ANY_LENGTH) }), ANY_LENGTH)
const SOURCE = /^[^-@].*\.(?:c|cc|cpp|cxx|S)$/
const ANSWER_MAX_MS = 60_000

/** Compares what `hg why` says after each build with the compiles of that build, and with those of the next ones. */
export class ExplanationCheck {
  readonly #ask: AskAgent
  /** The calls for which a cache hit was promised. */
  readonly #promised = new Set<string>()
  #lastId = 0
  readonly counts = { explained: 0, promisesKept: 0 }

  constructor(ask: AskAgent) {
    this.#ask = (question, shape, args) => ask(question, shape, args, ANSWER_MAX_MS)
  }

  /** The false statements about the compiles since the last check. */
  async faults(): Promise<readonly string[]> {
    const compiles = await this.#newCompiles()
    const faults: string[] = []
    for (const { job, call } of compiles) {
      if (!this.#promised.delete(call)) continue
      if (job.cache !== null) this.counts.promisesKept += 1
      // Every other reason names something that has changed since the promise.
      else if (job.miss === 'expired') faults.push(`promised a hit for ${job.subject}, which did not come`)
    }
    for (const { job, call, sources } of compiles) {
      for (const source of sources) {
        const last = await this.#ask('last-compile', nullable(isLastCall), { source })
        if (!last || (last.id ?? 0) < (job.id ?? 0)) faults.push(`misses the last compile of ${source}`)
        if (!last || last.id !== job.id) continue
        const said = whyText(last, 0)
        const place = job.cache === null ? ` on ${job.peer ?? 'this machine'} (` : ' had the result'
        if (!said.includes(place)) faults.push(`says of ${source}: ${said}`)
        if (said.includes('will be a cache hit')) this.#promised.add(call)
        this.counts.explained += 1
      }
    }
    return faults
  }

  /** For when the cache has been cleared. */
  forgetPromises(): void {
    this.#promised.clear()
  }

  async #newCompiles(): Promise<readonly { job: JobStatus; call: string; sources: readonly string[] }[]> {
    const jobs = await this.#ask('jobs', isJobList)
    if (jobs === undefined) throw new Error('the node has stopped')
    const isNew = ({ id = 0 }: JobStatus) => id > this.#lastId
    const compiles = []
    for (const build of new Set(jobs.filter(isNew).flatMap((job) => job.build ?? []))) {
      const ofBuild = (await this.#ask('build-jobs', isJobList, { build }))?.filter(({ compile }) => compile) ?? []
      const commands = (await this.#ask('build-commands', isCommandList, { build })) ?? []
      // The history omits very long command lines, and the two lists then cannot be paired.
      if (commands.length < ofBuild.length) continue
      for (const [at, { cwd, words }] of commands.entries()) {
        const job = ofBuild[at]
        const names = words.filter((word, index) => SOURCE.test(word) && !TAKES_NAME.test(words[index - 1] ?? ''))
        const sources = names.map((name) => inFolder(cwd, name))
        if (job && isNew(job)) compiles.push({ job, call: [cwd, ...words].join('\0'), sources })
      }
    }
    this.#lastId = Math.max(this.#lastId, ...[...jobs, ...compiles.map(({ job }) => job)].map(({ id = 0 }) => id))
    return compiles
  }
}

const TAKES_NAME = /^-(?:o|include|M[FTQ]|dumpbase.*)$/
