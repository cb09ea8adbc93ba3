import assert from 'node:assert/strict'
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { getPriority, tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { ifThere } from '../../../src/base/files/if-there.ts'
import { isMeshActivity } from '../../../src/status/activity.ts'
import { isStats } from '../../../src/status/job-listing.ts'
import { describeResult, mustRun, runCommand, startCommand } from '../../lab/command.ts'
import { eventually } from '../../lab/eventually.ts'
import { askNode } from '../../lab/nodes.ts'
import { programsMissing } from '../../lab/support.ts'
import { startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { undo } from '../undo.ts'

const HGBUILD = join(import.meta.dirname, '../../../bin/hgbuild')
const [HELD, OTHERS] = [[...'ab'], [...'cdefgh']]
const OBJECTS = [...HELD.map((stem) => `${stem}.o`), ...OTHERS.map((stem) => `later/${stem}.o`)]
const RECIPE = 'gcc -g -O2 -Wall -MD -c $< -o $@'
const MAKEFILE = `all: ${OBJECTS.join(' ')}\n%.o: %.c ; ${RECIPE}\nlater/%.o: %.c ; ${RECIPE}\n`
/** Keeps the assembler busy for about half an hour, with a few megabytes of memory. */
const SLOW = '__asm__(".rept 100000\\n.rept 100000\\n.text\\n.endr\\n.endr");\n'

const skip = programsMissing('gcc', 'make')

/** Starts a client and a worker, and writes a project whose first two compiles fill that worker. */
async function heldProject(t: TestContext) {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-spare-cores-')))
  undo(t, () => rmSync(root, { recursive: true, force: true }))
  const idle = ['--fixed-load', '0']
  const worker = await startLoopbackNode(root, 'worker', { flags: [...idle, '--slots', '2'] })
  undo(t, () => stopLoopbackNodes([worker]))
  const client = await startLoopbackNode(root, 'client', { others: [worker], flags: idle })
  undo(t, () => stopLoopbackNodes([client]))
  const cwd = join(root, 'project')
  mkdirSync(cwd)
  writeFileSync(join(cwd, 'Makefile'), MAKEFILE)
  const write = (stem: string, text = `int ${stem}(void) { return 1; }\n`) =>
    writeFileSync(join(cwd, `${stem}.c`), text)
  for (const stem of HELD) write(stem, `int ${stem};\n${SLOW}`)
  for (const stem of OTHERS) write(stem)
  const places = async () => {
    const [activity] = await askNode(client, 'activity', isMeshActivity, { since: Date.now() })
    return activity?.running.map(({ peer }) => peer).join()
  }
  /** The other objects are not guessed before their directory exists, so none of them can take the worker's slots. */
  const allowGuesses = async () => {
    await eventually('the first two compiles are at the peer', 10_000, async () => (await places()) === 'worker,worker')
    mkdirSync(join(cwd, 'later'))
  }
  return { cwd, client, worker, write, places, allowGuesses }
}

/** Starts a build, and returns when its first two compiles hang at a peer and the others have been guessed locally. */
async function heldBuild(t: TestContext) {
  const { cwd, client, worker, write, places, allowGuesses } = await heldProject(t)
  const build = startCommand([HGBUILD, 'make', '-j2'], { cwd, env: client.env })
  undo(t, () => build.kill('SIGTERM'))
  await allowGuesses()
  await eventually('only the first two compiles are left, both at the peer', 10_000, async () => {
    const started = (await askNode(client, 'stats', isStats)).lookAhead?.['started'] ?? 0
    return started >= OTHERS.length && (await places()) === 'worker,worker'
  })
  return { cwd, client, worker, build, write }
}

test('while all jobs of a build wait for a peer, its own machine compiles what follows', { skip }, async (t) => {
  const { cwd, client, worker, build, write } = await heldBuild(t)
  for (const stem of HELD) write(stem)
  await stopLoopbackNodes([worker])
  const result = await build.ended
  assert.equal(result.exitCode, 0, describeResult(result))
  assert.match(result.stderr, /[1-6] because that was quickest.* 6 started early/)

  const outputs = () =>
    OBJECTS.flatMap((name) => [name, name.replace('.o', '.d')]).map((name) => readFileSync(join(cwd, name)))
  const made = outputs()
  await mustRun(['make', '-B'], { cwd, env: client.env })
  assert.deepEqual(made, outputs())
})

test('a build that fails leaves nothing of what was compiled on spare cores', { skip }, async (t) => {
  const { cwd, client, worker, build, write } = await heldBuild(t)
  for (const stem of HELD) write(stem, '#error broken\n')
  await stopLoopbackNodes([worker])
  const { exitCode, stdout, stderr } = await build.ended
  const files = readdirSync(cwd, { recursive: true, encoding: 'utf8' }).sort()

  // Plain `make -j2` might see the first error before it starts the second compile.
  const plain = await runCommand(['make', '-k', 'a.o', 'b.o'], { cwd, env: client.env })
  const errors = (text: string) =>
    text
      .split('\n')
      .filter((line) => /error|Error/.test(line) && !/^hybridgrid:/.test(line))
      .sort()
  assert.deepEqual([exitCode, stdout, errors(stderr)], [plain.exitCode, plain.stdout, errors(plain.stderr)])
  assert.deepEqual(
    files.filter((name) => !name.endsWith('.c')),
    ['Makefile', 'a.d', 'b.d', 'later'],
  )
})

/** The directory in /proc of an assembler that runs for a guess. */
function assemblerOfGuess(cwd: string): string | undefined {
  const isOne = (entry: string) =>
    /^\S*as\0.*hg-ahead/s.test(readFileSync(`${entry}/cmdline`, 'utf8')) && readlinkSync(`${entry}/cwd`) === cwd
  return readdirSync('/proc')
    .map((name) => `/proc/${name}`)
    .find((entry) => ifThere(() => isOne(entry)))
}

const withoutTools = programsMissing('gcc', 'make', 'taskset', 'bash')

test('a local guess is bound as its build is, stops at Ctrl-Z, and ends with it', { skip: withoutTools }, async (t) => {
  const { cwd, client, write, allowGuesses } = await heldProject(t)
  for (const stem of OTHERS) write(stem, `int ${stem};\n${SLOW}`)
  const field = (file: string, name: string) =>
    new RegExp(`^${name}\\s+(\\S+)`, 'm').exec(readFileSync(file, 'utf8'))?.[1]
  const core = `${Number.parseInt(field('/proc/self/status', 'Cpus_allowed_list:') ?? '', 10)}`
  // Only a job of a shell can be suspended.
  const script = `set -m; ulimit -t 300; taskset -c ${core} nice -n 2 "$0" nice -n 3 make -j2 & echo $! >job; wait -f $!`
  const shell = startCommand(['bash', '-c', script, HGBUILD], { cwd, env: client.env })
  const signalJob = (signal: NodeJS.Signals) => process.kill(-Number(readFileSync(join(cwd, 'job'), 'utf8')), signal)
  undo(t, () => ifThere(() => signalJob('SIGTERM') && signalJob('SIGCONT')))
  await allowGuesses()
  const guess = await eventually('a guess runs locally', 10_000, () => assemblerOfGuess(cwd))
  assert.equal(getPriority(Number(basename(guess))), Math.min(19, getPriority() + 5))
  assert.equal(field(`${guess}/status`, 'Cpus_allowed_list:'), core)
  assert.equal(field(`${guess}/limits`, 'Max cpu time'), '300')

  signalJob('SIGTSTP')
  await eventually('the guess stops', 10_000, () => field(`${guess}/status`, 'State:') === 'T')
  signalJob('SIGTERM')
  signalJob('SIGCONT')
  await shell.ended
  assert.equal(assemblerOfGuess(cwd), undefined)
})
