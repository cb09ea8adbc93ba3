import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { SimRandom } from '../random.ts'

/** One recipe of a real build. */
export interface Recipe {
  readonly group: string
  /** The groups that must have ended before it starts. */
  readonly after: readonly string[]
  readonly output: string
  /** Empty if it compiles nothing. */
  readonly source: string
  readonly sourceBytes: number
  readonly compileMs: number
  /** CPU time of shells, links and generators. */
  readonly otherMs: number
}

export interface RecordedBuild {
  readonly recipes: readonly Recipe[]
  /** Both are those of a typical source. */
  readonly headerBytes: number
  readonly preprocessMs: number
}

const PROJECTS = {
  cpython: { headerBytes: 2_400_000, preprocessMs: 120 },
  curl: { headerBytes: 1_200_000, preprocessMs: 90 },
}

/** The CPU times of a serial build with clang 19 and the project's default flags, in make's order. */
export function recordedBuild(name: keyof typeof PROJECTS): RecordedBuild {
  const [, ...lines] = readFileSync(join(import.meta.dirname, `${name}.tsv`), 'utf8')
    .trimEnd()
    .split('\n')
  const recipes = lines.map((line, at) => {
    const [group = '', after = '', source = '', ...figures] = line.split('\t')
    const [sourceBytes = 0, compileMs = 0, otherMs = 0] = figures.map(Number)
    return { group, after: after.split(' '), output: `${at}.o`, source, sourceBytes, compileMs, otherMs }
  })
  return { recipes, ...PROJECTS[name] }
}

/** A model of 1,000 of LLVM's sources: 11 s on average, and only loosely related to their size. */
export function largeBuild(): RecordedBuild {
  const random = new SimRandom(1)
  const logNormal = (sigma: number) => Math.exp(sigma * 2 * (random.float() + random.float() + random.float() - 1.5))
  const recipes = Array.from({ length: 1_000 }, (_, at) => {
    const sourceBytes = Math.round(14_000 * logNormal(1.3))
    const compileMs = 8_300 * (sourceBytes / 14_000) ** 0.45 * logNormal(0.45)
    return { group: 'all', after: [], output: `${at}.o`, source: `${at}.cpp`, sourceBytes, compileMs, otherMs: 1 }
  })
  return { recipes, headerBytes: 9_000_000, preprocessMs: 600 }
}

/** Runs recipes as make does: the first that is ready, whenever one of its jobs is free. */
export async function make({ recipes }: RecordedBuild, jobs: number, run: (recipe: Recipe) => Promise<void>) {
  const waiting = new Set(recipes)
  const running = new Map<Recipe, Promise<unknown>>()
  while (waiting.size + running.size > 0) {
    const open = new Set([...waiting, ...running.keys()].map(({ group }) => group))
    const next = [...waiting].find(({ after }) => !after.some((group) => open.has(group)))
    if (next === undefined || running.size >= jobs) await Promise.race(running.values())
    else {
      waiting.delete(next)
      running.set(
        next,
        run(next).then(() => running.delete(next)),
      )
    }
  }
}
