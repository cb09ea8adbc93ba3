import { availableParallelism } from 'node:os'
import { parseArgs } from 'node:util'
import { commandCounts } from '../../src/status/command-listing.ts'
import { installChainTools } from '../setup/chain-tools.ts'
import { type Chain, drawChain, parseChain } from './chain.ts'
import { type Container, containerMissing, openContainer } from './container.ts'
import { describeFailure, failsByItself, judge, listed, type Verdict } from './judge.ts'

const HELP = `Usage: npm run test:chains -- [--seeds N] [--seed FIRST] [--chain NAMES]... [--commands] [--jobs N] [--no-shrink]

Builds a small project behind random chains of programs, with and without hgbuild, and prints the differences.

  --seeds      how many chains to draw (default: 100)
  --seed       the first seed (default: 0)
  --chain      runs this chain instead, such as 'strace hgbuild sudo make go clang +failing'
  --commands   adds the feature +commands to each drawn chain
  --jobs       how many chains run at a time, each with its own nodes (default: one for each core)
  --no-shrink  does not shorten the chains that differ

HG_TESTED_BIN names the bin directory of another version.
`

interface Task {
  readonly title: string
  readonly chain: Chain
}

async function main(): Promise<number> {
  const { values } = parseArgs({
    allowNegative: true,
    options: {
      seeds: { type: 'string', default: '100' },
      seed: { type: 'string', default: '0' },
      chain: { type: 'string', multiple: true },
      commands: { type: 'boolean', default: false },
      jobs: { type: 'string', default: `${availableParallelism()}` },
      shrink: { type: 'boolean', default: true },
      help: { type: 'boolean', default: false },
    },
  })
  const areNumbers = [values.seeds, values.jobs].every((text) => /^[1-9]\d*$/.test(text)) && /^\d+$/.test(values.seed)
  if (values.help || !areNumbers || values.chain?.some((text) => parseChain(text) === undefined)) {
    console.error(HELP)
    return values.help ? 0 : 2
  }
  installChainTools()
  const missing = containerMissing()
  if (missing) {
    console.error(`error: ${missing}\n  hint: as root, \`npm test -- integration\` installs the tests' programs`)
    return 1
  }
  const seeds = Array.from({ length: Number(values.seeds) }, (_, at) => Number(values.seed) + at)
  const tasks: Task[] =
    values.chain?.map((text, at) => ({ title: `chain ${at + 1}`, chain: parseChain(text) ?? [] })) ??
    seeds.map((seed) => ({
      title: `seed ${seed}`,
      chain: [...drawChain(seed), ...(values.commands ? ['+commands'] : [])],
    }))
  let isInterrupted = false
  // The containers are to be closed, too.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => {
      isInterrupted = true
    })
  }
  const verdicts = new Map<string, Verdict>()
  const runTasks = async () => {
    const container = await openContainer()
    try {
      for (let task = tasks.shift(); task !== undefined && !isInterrupted; task = tasks.shift())
        verdicts.set(task.title, await runTask(container, task, values))
    } finally {
      await container.close()
    }
  }
  await Promise.all(Array.from({ length: Math.min(Number(values.jobs), tasks.length) }, runTasks))
  const differing = [...verdicts].flatMap(([title, { differences }]) => (differences.length > 0 ? [title] : []))
  console.log(summaryOf([...verdicts.values()], differing))
  return differing.length > 0 || isInterrupted ? 1 : 0
}

async function runTask(container: Container, task: Task, options: { readonly shrink: boolean }): Promise<Verdict> {
  const verdict = await judge(container, task.chain)
  const { plain, differences, help, commands } = verdict
  const helpers = Object.entries(help).flatMap(([name, wasUsed]) => (wasUsed ? [name] : []))
  if (commands?.count) helpers.push(commandCounts(commands))
  const note = failsByItself(plain) ? `fails without hgbuild too: ${plain.stderr.split('\n')[0]}` : helpers.join(', ')
  const line = `${task.title}: ${task.chain.join(' ')} [${note || 'no help'}]`
  if (differences.length === 0) console.log(`same    ${line}`)
  else {
    const details = options.shrink ? await describeFailure(container, task.chain, verdict) : listed(verdict)
    console.log(`DIFFERS ${line}\n${details}`)
  }
  return verdict
}

function summaryOf(verdicts: readonly Verdict[], differing: readonly string[]): string {
  const count = (matches: (verdict: Verdict) => boolean) => verdicts.filter(matches).length
  return [
    `${verdicts.length} chains, ${differing.length} differ${differing.length > 0 ? ` (${differing.join(', ')})` : ''}.`,
    `${count(({ help }) => help.remote)} used the worker, and ${count(({ help }) => help.cached)} the cache.`,
    `${count(({ plain }) => failsByItself(plain))} compile nothing even without hgbuild.`,
  ].join(' ')
}

process.exitCode = await main()
