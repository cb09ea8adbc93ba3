import type { BuildCommands } from '../../src/status/command-listing.ts'
import { linesOf, unlikeLines } from '../builds/unlike-lines.ts'
import { snapshotDifferences } from '../integration/oracle/folder-snapshot.ts'
import { flushNodes } from '../lab/nodes.ts'
import { lastBuild, runsAreApart } from '../lab/other-commands.ts'
import { fewest } from '../random-projects/shrink.ts'
import { type Chain, hasFeature, shouldCacheCommands, shouldGetHelp, withoutLinks } from './chain.ts'
import type { Container } from './container.ts'
import { type Outcome, runChain } from './run-chain.ts'

export interface Difference {
  /** `ending`, `stdout`, `stderr`, `runs`, `traced files`, `processes`, `help`, or a file's path. */
  readonly what: string
  readonly how: string
}

export interface Verdict {
  readonly plain: Outcome
  /** Of the first build under hgbuild that has any. */
  readonly differences: readonly Difference[]
  /** Whether the cold build used the worker, and the next one the cache. */
  readonly help: { readonly remote: boolean; readonly cached: boolean }
  /** Of the third build with `+commands`. */
  readonly commands?: BuildCommands | undefined
}

const LINES_SHOWN = 6
const SHRINK_MAX_MS = 300_000

let lastSalt = 0

/** Builds a new project plainly, and under hgbuild with a cold and then a warm cache. `+commands` adds a third such build. */
export async function judge(container: Container, chain: Chain): Promise<Verdict> {
  lastSalt += 1
  const salt = lastSalt
  const run = (way: 'plain' | 'hgbuild') => runChain(container, chain, salt, way)
  const plain = await run('plain')
  const compare = async (build: string, ours: Outcome) => {
    const found = differencesOf(chain, plain, ours)
    // What differs between two plain builds says nothing about hgbuild.
    const varying = found.length === 0 ? [] : differencesOf(chain, plain, await run('plain')).map(({ what }) => what)
    return found.flatMap(({ what, how }) => (varying.includes(what) ? [] : [{ what, how: `(${build}) ${how}` }]))
  }
  const primed = hasFeature(chain, '+primed')
  if (primed) await prime(container, chain, salt)
  const cold = await run('hgbuild')
  const remote = cold.remote > 0
  const ofCold = await compare(primed ? 'primed' : 'cold', cold)
  if (ofCold.length > 0) return { plain, differences: ofCold, help: { remote, cached: false } }
  if (hasFeature(chain, '+commands')) await runsAreApart()
  const warm = await run('hgbuild')
  const help = { remote, cached: warm.cached > 0 }
  const isHelpMissing = shouldGetHelp(chain) && !failsByItself(plain) && !((remote || primed) && help.cached)
  const places = ({ remote, cached, reasons }: Outcome) => `${remote} on the worker, ${cached} cached (${reasons})`
  const missing = { what: 'help', how: `is missing: ${places(cold)}, then ${places(warm)}` }
  const differences = [...(await compare('warm', warm)), ...(isHelpMissing ? [missing] : [])]
  if (differences.length > 0 || !hasFeature(chain, '+commands')) return { plain, differences, help }
  const before = await lastBuild(container.client)
  const third = await run('hgbuild')
  const last = await lastBuild(container.client)
  // A build without a node leaves an earlier one as the last.
  const commands = last?.build.id === before?.build.id ? undefined : last?.commands
  const noHit = { what: 'help', how: `is missing for commands: ${JSON.stringify(commands)}` }
  const isHitMissing = shouldCacheCommands(chain) && !commands?.cached
  return { plain, differences: [...(await compare('third', third)), ...(isHitMissing ? [noHit] : [])], help, commands }
}

/** Leaves results and call records of the same compiles, made without the chain's links. */
async function prime(container: Container, chain: Chain, salt: number): Promise<void> {
  for (let build = 0; build < 2; build += 1) {
    await runChain(container, withoutLinks(chain), salt, 'hgbuild')
    await flushNodes(container.client)
  }
}

/** Whether the chain's programs do not work together, so that even the plain build compiles nothing. */
export function failsByItself(plain: Outcome): boolean {
  return !plain.files.has('project/twice.o')
}

function differencesOf(chain: Chain, plain: Outcome, ours: Outcome): readonly Difference[] {
  const lists = (what: string, expected: readonly string[], found: readonly string[]) => {
    const unlike = unlikeLines(expected, found).slice(0, LINES_SHOWN)
    return unlike.length === 0 ? [] : [{ what, how: unlike.map((line) => `\n      ${line}`).join('') }]
  }
  const streams = (['stdout', 'stderr'] as const).flatMap((what) => {
    const unlike = lists(what, linesOf(plain[what]), linesOf(ours[what]))
    const isReordered = unlike.length === 0 && plain[what] !== ours[what] && !hasFeature(chain, '+parallel')
    return isReordered ? [{ what, how: 'has its lines in another order' }] : unlike
  })
  const files = snapshotDifferences(plain.files, ours.files, (_, expected, found) => expected.equals(found))
  return [
    ...(plain.ending === ours.ending ? [] : [{ what: 'ending', how: `is ${ours.ending}, not ${plain.ending}` }]),
    ...streams,
    ...files.map((sentence) => ({ what: sentence.replace(/ .*/s, ''), how: sentence.replace(/^\S+ /, '') })),
    ...lists('runs', plain.runs, ours.runs),
    ...lists('traced files', plain.traced, ours.traced),
    ...lists('processes', plain.processes, ours.processes),
  ]
}

/** Shrinks a chain that differs, and describes both chains for a person. */
export async function describeFailure(container: Container, chain: Chain, verdict: Verdict): Promise<string> {
  const subject = verdict.differences[0]?.what
  const optional = [...chain.keys()].filter((at) => chain[at] !== 'hgbuild' && chain[at] !== 'make').map(String)
  const only = (kept: readonly string[]) =>
    chain.filter((_, at) => kept.includes(`${at}`) || !optional.includes(`${at}`))
  let smallest = verdict
  const fails = async (kept: readonly string[]) => {
    const found = await judge(container, only(kept))
    const isSame = found.differences.some(({ what }) => what === subject)
    if (isSame) smallest = found
    return isSame
  }
  const until = performance.now() + SHRINK_MAX_MS
  const shrunken = only(await fewest(optional, fails, () => performance.now() > until))
  return `${listed(verdict)}\n  shrinks to: npm run test:chains -- --chain '${shrunken.join(' ')}'\n${listed(smallest)}`
}

/** `-` marks a line of the plain build, and `+` one of hgbuild's. */
export function listed({ differences }: Verdict): string {
  return differences.map(({ what, how }) => `    ${what} ${how}`).join('\n')
}
