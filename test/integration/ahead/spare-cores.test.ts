import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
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
const OBJECTS = [...HELD, ...OTHERS].map((stem) => `${stem}.o`)
const MAKEFILE = `all: ${OBJECTS.join(' ')}\n%.o: %.c ; gcc -g -O2 -Wall -MD -c $<\n`
/** Keeps the preprocessor busy for days, with little memory. */
const ENDLESS = [
  '#define X0',
  ...Array.from({ length: 40 }, (_, at) => `#define X${at + 1} X${at} X${at}`),
  'X40\n',
].join('\n')

const skip = programsMissing('gcc', 'make')

/** Starts a build, and returns when its first two compiles hang at a peer and the others have been guessed locally. */
async function heldBuild(t: TestContext) {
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
  for (const stem of HELD) write(stem, `int ${stem};\n${ENDLESS}`)
  for (const stem of OTHERS) write(stem)

  const build = startCommand([HGBUILD, 'make', '-j2'], { cwd, env: client.env })
  undo(t, () => build.kill('SIGKILL'))
  await eventually('only the first two compiles are left, both at the peer', 60_000, async () => {
    const started = (await askNode(client, 'stats', isStats)).lookAhead?.['started'] ?? 0
    const [activity] = await askNode(client, 'activity', isMeshActivity, { since: Date.now() })
    return started >= OTHERS.length && activity?.running.map(({ peer }) => peer).join() === 'worker,worker'
  })
  return { cwd, client, worker, build, write }
}

test('while all jobs of a build wait for a peer, its own machine compiles what follows', { skip }, async (t) => {
  const { cwd, client, worker, build, write } = await heldBuild(t)
  for (const stem of HELD) write(stem)
  await stopLoopbackNodes([worker])
  const result = await build.ended
  assert.equal(result.exitCode, 0, describeResult(result))
  // A guess may reach the peer before the second call does.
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
  const files = readdirSync(cwd).sort()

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
    ['Makefile', 'a.d', 'b.d'],
  )
})
