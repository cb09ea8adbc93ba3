import { hash } from 'node:crypto'
import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { runCommand } from '../../test/lab/command.ts'
import { nextFileTime } from '../../test/lab/file-time.ts'
import type { History } from '../workloads/histories.ts'

/** How one contender runs make. */
export interface HistoryBuilder {
  /** What precedes `make`. */
  readonly prefix: readonly string[]
  /** What precedes the compiler. */
  readonly wrapper: string
  readonly env: Readonly<Record<string, string>>
  /** How often the compiler has run so far, if not every time that make has called it. */
  compiles?(): Promise<number>
  /** The sources that it has compiled with the unchanged command since it was last asked. */
  compiledPlainly?(): ReadonlySet<string>
  /** Limits the builds to these calls. */
  readonly only?: ReadonlySet<string>
}

/** Digests of the object, and of the dependency file and the messages. */
export interface CallResult {
  readonly object: string
  readonly rest: string
  /** Whether the compiler itself has made it, with the unchanged command. */
  readonly isPlain: boolean
}

/** What happened after the first version was built. */
export interface HistoryBuilds {
  readonly seconds: number
  readonly compiles: number
  /** By version and source, as in `3 src/a.c`. */
  readonly results: ReadonlyMap<string, CallResult>
  /** Those of the first version. */
  readonly firstObjects: ReadonlySet<string>
}

export interface HistoryBuildsInit {
  readonly history: History
  readonly count: number
  readonly compiler: string
  readonly flags: string
  /** The same for all contenders, because debug information names it. */
  readonly folder: string
}

const BUILD_MAX_MS = 1_800_000

/** Builds each version with `make -j2`, which calls the compiler for the sources whose files were touched. */
export async function buildHistory(init: HistoryBuildsInit, builder: HistoryBuilder): Promise<HistoryBuilds> {
  const { history, count, compiler, flags, folder: cwd } = init
  rmSync(cwd, { recursive: true, force: true })
  const results = new Map<string, CallResult>()
  const [times, firstObjects] = [new Map<string, number>(), new Set<string>()]
  let [seconds, first] = [0, 0]
  for (const [version, write] of (await history.versions(cwd, count)).entries()) {
    await nextFileTime()
    await write()
    const sources = history.sources(cwd).filter((source) => builder.only?.has(`${version} ${source}`) ?? true)
    const command = `${builder.wrapper} ${compiler} ${flags} ${history.options} -MD -MP -MF $*.d -c $* -o $@ 2> $*.messages`
    const makefile = `all: ${sources.map((source) => `${source}.o`).join(' ')}\n%.o: %\n\t${command}\n-include ${sources.map((source) => `${source}.d`).join(' ')}\n`
    writeFileSync(join(cwd, 'history.mk'), makefile)
    const begun = performance.now()
    const make = [...builder.prefix, 'make', builder.only ? '-Brsk' : '-rsk', '-j2', '-f', 'history.mk']
    await runCommand(make, { cwd, env: builder.env, timeoutMs: BUILD_MAX_MS })
    if (version > 0) seconds += (performance.now() - begun) / 1000
    const plain = builder.compiledPlainly?.()
    for (const source of sources) {
      const read = (suffix: string) =>
        existsSync(join(cwd, source + suffix)) ? readFileSync(join(cwd, source + suffix)) : ''
      const { mtimeMs } = statSync(join(cwd, `${source}.messages`))
      if (times.get(source) === mtimeMs) continue
      times.set(source, mtimeMs)
      const object = hash('sha256', read('.o'))
      const rest = hash('sha256', `${read('.d')}${read('.messages')}`)
      if (version === 0) firstObjects.add(object)
      else results.set(`${version} ${source}`, { object, rest, isPlain: plain?.has(source) ?? false })
    }
    if (version === 0) first = (await builder.compiles?.()) ?? 0
  }
  const compiles = builder.compiles ? (await builder.compiles()) - first : results.size
  return { seconds, compiles, results, firstObjects }
}
