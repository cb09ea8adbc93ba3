import assert from 'node:assert/strict'
import { sample } from '../../src/base/random.ts'
import { isStats } from '../../src/status/job-listing.ts'
import { SimRandom } from '../sim/random.ts'
import { askNode, flushNodes } from './nodes.ts'

/** Wraps a shell command that runs make. `value` is a small number that varies the change. */
type Change = (command: string, value: number) => string

/**
 * make exports the name of its terminal, and each run of `script` takes whichever one is free. Both builds of a round must
 * see the same name, or the round would count the cost of two changes.
 */
const SAME_TERMINAL = 'MAKE_TERMOUT=/dev/tty MAKE_TERMERR=/dev/tty'

/** What differs between two builds in ordinary life, without any effect on their results. */
const HARMLESS_CHANGES: Readonly<Record<string, Change>> = {
  'one more variable': (command, value) => `export PANE_${value}=%1; ${command}`,
  'another value of a variable': (command, value) => `export TERM_SESSION_ID=${value}; ${command}`,
  'a variable that names a path': (command, value) => `export SSH_AUTH_SOCK=$PWD/agent.${value}; ${command}`,
  'a temporary directory in PATH': (command, value) =>
    `mkdir -p bin${value}; (PATH=$PWD/bin${value}:$PATH; ${command}) && rm -rf bin${value}`,
  'a missing directory in PATH': (command, value) => `PATH=$PATH:$PWD/missing${value}; ${command}`,
  'a jobserver': (command, value) => `export MAKEFLAGS=-j${2 + (value % 2)}; ${command}`,
  'one log file': (command) => `(${command}) >log 2>&1`,
  'no output': (command) => `(${command}) >/dev/null 2>&1`,
  'another TERM': (command) => `export TERM=screen COLORTERM=truecolor; ${command}`,
  'a terminal': (command, value) =>
    `${SAME_TERMINAL} script -qec 'stty cols ${80 + value}; ${command.replaceAll("'", "'\\''")}' /dev/null`,
}

export const OBJECTS: readonly string[] = Array.from({ length: 20 }, (_, at) => `part${at}.o`)
/** The first compile runs alone, so the counts do not depend on how many calls arrive while the node queries the driver. */
export const MAKEFILE_OF_OBJECTS = `all: ${OBJECTS.join(' ')}\n${OBJECTS.slice(1).join(' ')}: | part0.o\n`

export interface BuiltProject {
  /** The state directory of its node. */
  readonly home: string
  /** Runs a shell command beside `MAKEFILE_OF_OBJECTS`, and throws if that fails. */
  run(command: string): Promise<unknown>
}

/** Rebuilds a project after each harmless change, which the seed pairs with another. Launchers must serve 90 % of the hits. */
export async function assertRecordsSurvive({ home, run }: BuiltProject, seed: number): Promise<void> {
  const random = new SimRandom(seed)
  const changes = Object.entries(HARMLESS_CHANGES)
  const left = [...sample(random, changes, changes.length)]
  await run('cksum *.o > sums')
  while (left.length > 0) {
    const chosen = left.splice(0, 2)
    const value = Math.floor(100 * random.float())
    const before = await askNode(home, 'stats', isStats)
    for (const target of ['part0.o', 'all']) {
      await flushNodes(home)
      const build = chosen.reduce((command, [, change]) => change(command, value), `hgbuild make ${target}`)
      await run(`rm *.o; ${build}`)
    }
    await run('cksum *.o | cmp - sums')
    const { cached, repeated = 0, notRepeated } = await askNode(home, 'stats', isStats)
    const [hits, served] = [cached - before.cached, repeated - (before.repeated ?? 0)]
    const round = `seed ${seed}, with ${chosen.map(([name]) => name).join(' and ')}`
    assert.equal(hits, OBJECTS.length + 1, round)
    assert.ok(served >= 0.9 * hits, `${round}: launchers served ${served} of ${hits}; ${JSON.stringify(notRepeated)}`)
  }
}
