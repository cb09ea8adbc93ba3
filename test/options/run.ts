import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { ComparedProject } from '../integration/observed/compared-project.ts'
import { startOracleMesh } from '../integration/oracle/oracle-mesh.ts'
import { SimRandom } from '../sim/random.ts'
import { type Candidate, NAMED_FILE, unlistedOptions } from './unlisted-options.ts'

// A census of the options outside the allowlist: npm run test:options -- [--count 300] [--seed 1] [--only REGEX] [COMPILER...]

const HITS_MIN = 0.95
const ON_WORKER_MIN = 0.8
const SOURCE =
  '#include <stddef.h>\n#include "own.h"\nsize_t sum(const int *all, int n) { size_t s = START; while (n--) s += all[n]; return s; }\n'
const FILES = { 'a.c': SOURCE, 'b.c': SOURCE, 'own.h': '#define START 1\n', [NAMED_FILE]: '' }

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    count: { type: 'string', default: '300' },
    seed: { type: 'string', default: '1' },
    only: { type: 'string', default: '' },
  },
})
const random = new SimRandom(Number(values.seed))
const candidates = (positionals.length > 0 ? positionals : ['gcc', 'clang-19'])
  .flatMap(unlistedOptions)
  .filter(({ spellings }) => new RegExp(values.only).test(spellings.join()))
  .map((candidate) => ({ ...candidate, rank: random.float() }))
  .sort((a, b) => a.rank - b.rank)

const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-options-')))
const mesh = await startOracleMesh('trees')
const rows: Awaited<ReturnType<typeof examine>>[] = []
try {
  for (const candidate of candidates) {
    const project = new ComparedProject(root, mesh, FILES)
    const option = await workingSpelling(project, candidate)
    if (option !== undefined && rows.push(await examine(project, candidate.compiler, option)) >= Number(values.count))
      break
  }
} finally {
  await mesh.stop()
  rmSync(root, { recursive: true, force: true })
}

const eligible = rows.filter(({ isEligible }) => isEligible)
const different = rows.filter(({ differences }) => differences.length > 0).length
const hits = eligible.filter(({ isHit }) => isHit).length
const onWorker = eligible.filter(({ isOnWorker }) => isOnWorker).length
console.log(`${rows.length} options drawn from ${candidates.length}; ${different} ended differently`)
console.log(`${eligible.length} write no other file and report no times: ${hits} hit, ${onWorker} ran on the worker`)
process.exitCode =
  different === 0 && hits / eligible.length >= HITS_MIN && onWorker / eligible.length >= ON_WORKER_MIN ? 0 : 1

function commandOf(compiler: string, option: readonly string[], source: string): readonly string[] {
  return [compiler, '-O1', '-c', source, '-o', 'out.o', ...option]
}

async function workingSpelling(project: ComparedProject, { compiler, spellings }: Candidate) {
  for (const option of spellings) {
    const outcome = await project.plain(commandOf(compiler, option, 'a.c'))
    if (outcome['exitCode'] === 0) return './out.o' in outcome ? option : undefined
  }
  return undefined
}

/** The first compile shows what the option needs, so that of a second source may go to the worker. */
async function examine(project: ComparedProject, compiler: string, option: readonly string[]) {
  const differences: string[] = []
  const places: string[] = []
  const compare = async (source: string, times: number) => {
    const command = commandOf(compiler, option, source)
    const plain = await project.plain(command)
    for (let run = 0; run < times; run += 1) {
      const { outcome, place, job } = await project.ours(command)
      const parts = differingParts(plain, outcome)
      const varying = parts.length === 0 ? [] : await varyingParts(project, command, plain)
      differences.push(...parts.filter((part) => !varying.includes(part)))
      places.push(place === 'local' ? `local (${job?.reason})` : [place, job?.uncached?.cause ?? []].flat().join(' '))
    }
    return plain
  }
  const plain = await compare('a.c', 2)
  await compare('b.c', 1)
  if (option.join().includes(NAMED_FILE)) {
    project.write(NAMED_FILE, '#define size_t int\n')
    await compare('a.c', 1)
    await compare('b.c', 1)
  }
  const writesMore = Object.keys(plain).some((part) => part.startsWith('./') && part !== './out.o')
  const reportsTimes = /\bwall\b|total=|^# \S+ \d+\.\d+ /im.test(`${plain['stdout']}${plain['stderr']}`)
  const isEligible = !writesMore && !reportsTimes
  const remarks = [...(isEligible ? [] : ['not counted']), ...differences.map((part) => `DIFFERENT ${part}`)]
  console.log(`${compiler} ${option.join(' ')}: ${[...places, ...remarks].join(', ')}`)
  return { differences, isEligible, isHit: places[1] === 'cache', isOnWorker: places[2] === 'peer' }
}

/** Times are coarse, so two plain runs may well agree. */
async function varyingParts(project: ComparedProject, command: readonly string[], first: Record<string, unknown>) {
  const parts: string[] = []
  for (let run = 0; run < 5; run += 1) parts.push(...differingParts(first, await project.plain(command)))
  return parts
}

function differingParts(one: Record<string, unknown>, other: Record<string, unknown>): readonly string[] {
  return Object.keys({ ...one, ...other }).filter((part) => one[part] !== other[part])
}
