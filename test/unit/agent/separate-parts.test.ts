import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import type { ChildRequest, ChildResult } from '../../../src/execution/calls/launcher-connection.ts'
import { agentBench } from './agent-rig.ts'
import { FakeLauncher } from './fake-launcher.ts'

const LINE = ['-Wall', '-c', 'a.c', 'wrong.c', 'c.c']

/** Without peers all is compiled here; `wrong.c` fails. */
function compiledHere({ argv }: ChildRequest): Partial<ChildResult> {
  const [source = ''] = argv.filter((word) => word.endsWith('.c'))
  return { stderr: Buffer.from(`${source}:1:1: words`), exitCode: source === 'wrong.c' ? 1 : 0 }
}

async function served(launcher: FakeLauncher) {
  const { components, serve, jobs } = agentBench({ peers: [] })
  Object.assign(components, { files: { read: () => undefined, mayBeReplaced: () => true, exists: () => true } })
  const subjects: string[] = []
  jobs.subscribe(({ subject }) => subjects.push(subject))
  await serve(launcher)
  return { verbs: launcher.verbs, subjects }
}

test('several sources are compiled apart, and their output is printed in order', async () => {
  const { verbs, subjects } = await served(new FakeLauncher(LINE, ['HG_QUIET=1'], compiledHere))
  assert.deepEqual(
    verbs.filter((verb) => !verb.startsWith('run')),
    ['print stderr a.c:1:1: words', 'print stderr wrong.c:1:1: words', 'print stderr c.c:1:1: words', 'exit 1'],
  )
  assert.deepEqual(verbs.filter((verb) => verb.startsWith('run')).toSorted(), [
    'run /usr/bin/gcc -Wall -c a.c',
    'run /usr/bin/gcc -Wall -c c.c',
    'run /usr/bin/gcc -Wall -c wrong.c',
  ])
  assert.deepEqual(subjects.toSorted(), ['a.c', 'c.c', 'wrong.c'])
})

test('the parts of a call run one local compiler at a time, as the driver would', async () => {
  const launcher = new FakeLauncher(LINE, ['HG_QUIET=1'], compiledHere)
  const run = launcher.run.bind(launcher)
  const atOnce: number[] = []
  let running = 0
  launcher.run = async (request) => {
    atOnce.push(++running)
    await setImmediate()
    return run(request).finally(() => running--)
  }
  await served(launcher)
  assert.deepEqual(atOnce, [1, 1, 1])
})

for (const [why, end] of Object.entries({
  'was killed': { exitCode: undefined, signal: 9 },
  'was warned by the driver': { stderr: Buffer.from('clang-14: warning: argument unused') },
  'was warned in colours and German': { stderr: Buffer.from('\x1b[01m\x1b[Kgcc:\x1b[m\x1b[K Warnung: unbenutzt') },
})) {
  test(`where one of them ${why}, the call is made as one, and nothing was printed before`, async () => {
    const children = (request: ChildRequest) => (request.argv.includes('c.c') ? end : compiledHere(request))
    const { verbs } = await served(new FakeLauncher(LINE, ['HG_QUIET=1'], children))
    assert.deepEqual(
      verbs.filter((verb) => !verb.startsWith('run')),
      [`exec /usr/bin/gcc ${LINE.join(' ')}`],
    )
  })
}
