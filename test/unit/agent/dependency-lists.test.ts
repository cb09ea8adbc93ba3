import assert from 'node:assert/strict'
import { test } from 'node:test'
import { bytesOf } from '../../../src/base/data/content.ts'
import type { CompileResult } from '../../../src/cache/compile-result.ts'
import type { ActionKey } from '../../../src/cache/digest.ts'
import { NO_PATHS } from '../../../src/cache/inputs/input-check.ts'
import type { ChildRequest, ChildResult } from '../../../src/execution/calls/launcher-connection.ts'
import type { RemoteResult } from '../../../src/execution/remote/remote-result.ts'
import type { RemoteRequest } from '../../../src/execution/remote/shipment.ts'
import type { TreeJob } from '../../../src/tools/cc/plans/tree-packer.ts'
import { REQUEST, shipmentOf } from '../worker/worker-rig.ts'
import { type AgentWorld, agentBench, compiled, PI, refusal } from './agent-rig.ts'
import { FakeLauncher, printedLocal } from './fake-launcher.ts'

const LIST = ['-Iinc', '-MM', 'a.c', 'b.c', 'c.c']

/** What compilers say of a source; of `headless.c` that a header is missing. */
function listed({ argv }: Pick<ChildRequest, 'argv'>): Partial<ChildResult> {
  const [source = ''] = argv.filter((word) => word.endsWith('.c'))
  if (source === 'headless.c') return { stderr: Buffer.from(`no header of ${source};`), exitCode: 1 }
  return { stdout: Buffer.from(`${source};\n`), exitCode: 0 }
}

/** An agent whose user's files are all there, with what it asks of peers and keeps. */
function bench(world: AgentWorld = { peers: [] }) {
  const made = agentBench(world)
  const files = { read: () => undefined, mayBeReplaced: () => true, exists: () => true }
  Object.assign(made.components, { files })
  const packLocalOnly = async ({ hello, invocation: { source, args, output } }: TreeJob) => ({
    request: { ...REQUEST, args, outputs: [output] },
    shipment: shipmentOf({ [`${hello.cwd}/${source}`]: source }),
    clocks: { usesDate: false, usesTime: false, usesTimestamp: false },
    inputs: () => NO_PATHS,
    pathStates: () => [],
    distributable: true,
  })
  Object.assign(made.components.treePacker, { packLocalOnly })
  return made
}

async function verbsOf(launcher: FakeLauncher, world?: AgentWorld): Promise<readonly string[]> {
  await bench(world).serve(launcher)
  return launcher.verbs
}

const isSaid = (verb: string) => !verb.startsWith('run')

test('each source is listed by a call of its own, and their output is printed in order', async () => {
  const verbs = await verbsOf(new FakeLauncher(LIST, [], listed))
  assert.deepEqual(verbs.filter((verb) => !isSaid(verb)).toSorted(), [
    'run /usr/bin/gcc -Iinc -MM a.c',
    'run /usr/bin/gcc -Iinc -MM b.c',
    'run /usr/bin/gcc -Iinc -MM c.c',
  ])
  assert.deepEqual(verbs.filter(isSaid), [
    printedLocal('preprocess-only'),
    'print stdout a.c;',
    'print stdout b.c;',
    'print stdout c.c;',
    'exit 0',
  ])
})

test('peers get no more lists of a call once most of theirs have failed', async () => {
  const sources = Array.from({ length: 60 }, (_, at) => `${at}.c`)
  const askedWith = async (fails: (request: RemoteRequest) => boolean) => {
    let asked = 0
    const compileOn: AgentWorld['compileOn'] = async (_peer, request) => {
      asked += 1
      return compiled({ ...listed({ argv: request.args }), outputs: new Map(), exitCode: fails(request) ? 1 : 0 })
    }
    const verbs = await verbsOf(new FakeLauncher(['-MM', ...sources], [], listed), { compileOn })
    assert.equal(verbs.filter((verb) => verb.startsWith('print stdout')).length, sources.length)
    return asked
  }
  assert.ok((await askedWith(() => true)) <= 12)
  assert.equal(await askedWith(({ args }) => args.some((arg) => arg.endsWith('0.c'))), sources.length)
})

test('peers list sources while the cores here are busy, and what they say is kept', async () => {
  const asked: RemoteRequest[] = []
  const kept: string[] = []
  const world: AgentWorld = {
    compileOn: async (_peer, request): Promise<RemoteResult> => {
      asked.push(request)
      const { stdout } = listed({ argv: request.args })
      return compiled({ stdout: stdout ?? Buffer.of(), outputs: new Map() })
    },
  }
  const made = bench(world)
  const storeLater = async (_: ActionKey, { outputs }: CompileResult) => {
    for (const [name, bytes] of outputs) kept.push(`${name} ${Buffer.from(bytesOf(bytes))}`.trim())
  }
  Object.assign(made.components, { cache: { ...made.components.cache, storeLater } })
  const launcher = new FakeLauncher(LIST, ['HG_QUIET=1'], listed)
  await made.serve(launcher)
  assert.deepEqual(launcher.verbs, ['print stdout a.c;', 'print stdout b.c;', 'print stdout c.c;', 'exit 0'])
  assert.deepEqual(
    asked.map(({ args, outputs }) => [args.join(' '), outputs]),
    ['a.c', 'b.c', 'c.c'].map((source) => [`-Iinc -MM ${source}`, []]),
  )
  assert.deepEqual(kept.toSorted(), ['- a.c;', '- b.c;', '- c.c;'])
  assert.deepEqual(
    made.ended.map(({ subject, place }) => [subject, place.at]),
    [['gcc', 'local']],
    'it is one call to those who count',
  )
})

test('what a peer refuses, finds wrong or warns of is listed here', async () => {
  for (const end of [
    refusal('arguments-refused'),
    compiled({ exitCode: 1 }),
    compiled({ stdout: Buffer.from('other'), stderr: Buffer.from('warning') }),
  ]) {
    const compileOn = async () => {
      if (end instanceof Error) throw end
      return end
    }
    const verbs = await verbsOf(new FakeLauncher(['-MM', 'a.c', 'b.c'], ['HG_QUIET=1'], listed), { compileOn })
    assert.deepEqual(verbs.filter(isSaid), ['print stdout a.c;', 'print stdout b.c;', 'exit 0'])
  }
})

test('a peer that refuses a tree gets no others', async () => {
  let asked = 0
  const made = bench({
    compileOn: async () => {
      asked += 1
      throw refusal('tree-refused')
    },
  })
  const launcher = new FakeLauncher(
    ['-MM', ...Array.from({ length: 40 }, (_, index) => `s${index}.c`)],
    ['HG_QUIET=1'],
    listed,
  )
  await made.serve(launcher)
  assert.deepEqual([launcher.verbs.at(-1), [...made.refusedTrees]], ['exit 0', [PI]])
  assert.ok(asked <= 8, `${asked}: those that were under way`)
})

test("gcc's module scan goes to a peer, and has to bring back every file", async () => {
  const scan = '-E a.cc -MD -MF a.d -fmodules-ts -fdeps-file=a.ddi -fdeps-target=a.o -fdeps-format=p1689r5 -o a.i'
  const all = ['a.i', 'a.d', 'a.ddi']
  const placeWith = async (returned: readonly string[]) => {
    const outputs = new Map(returned.map((name) => [name, Buffer.from('text\n')]))
    const made = bench({ compileOn: async () => compiled({ outputs }) })
    const { packLocalOnly } = made.components.treePacker
    const withOutputs = async (job: TreeJob) => {
      const packed = await packLocalOnly(job)
      return packed && { ...packed, request: { ...packed.request, outputs: all } }
    }
    Object.assign(made.components.treePacker, { packLocalOnly: withOutputs })
    await made.serve(new FakeLauncher(scan.split(' '), ['HG_QUIET=1'], () => ({ exitCode: 0 })))
    return made.ended[0]?.place.at
  }
  assert.equal(await placeWith(all), 'peer')
  assert.equal(await placeWith(['a.i', 'a.d']), 'local')
})

test('a source that is refused keeps none of the others from being listed, and the call fails', async () => {
  const verbs = await verbsOf(new FakeLauncher(['-MM', 'headless.c', 'b.c'], ['HG_QUIET=1'], listed))
  assert.deepEqual(verbs.filter(isSaid), ['print stderr no header of headless.c;', 'print stdout b.c;', 'exit 1'])
})

for (const [why, end] of Object.entries({
  'was killed': { exitCode: undefined, signal: 9 },
  'was warned by the driver': { stderr: Buffer.from('x.c:3: 1\nclang-14: warning: unused'), exitCode: 1 },
})) {
  test(`when one of them ${why}, the call itself is run and nothing was printed before`, async () => {
    const children = (request: ChildRequest) => (request.argv.includes('c.c') ? end : listed(request))
    const verbs = await verbsOf(new FakeLauncher(LIST, [], children))
    assert.deepEqual(verbs.filter(isSaid), [printedLocal('preprocess-only'), `exec /usr/bin/gcc ${LIST.join(' ')}`])
  })
}

test('a terminal is spoken to in colours, as the one call would have', async () => {
  const launcher = new FakeLauncher(['-MM', 'a.c', 'b.c'], ['TERM=xterm'], listed)
  Object.assign(launcher.hello, { stderrIsTerminal: true })
  const verbs = await verbsOf(launcher)
  assert.deepEqual(verbs.slice(0, 2), [
    'run /usr/bin/gcc -fdiagnostics-color=always -MM a.c',
    'run /usr/bin/gcc -fdiagnostics-color=always -MM b.c',
  ])
  assert.equal(verbs.at(-1), 'exit 0')
})

test('no more parts run at once than a launcher has children', async () => {
  let running = 0
  let most = 0
  const many = Array.from({ length: 100 }, (_, index) => `s${index}.c`)
  const launcher = new FakeLauncher(['-M', ...many], ['HG_QUIET=1'], listed)
  const run = launcher.run.bind(launcher)
  launcher.run = async (request) => {
    running += 1
    most = Math.max(most, running)
    const child = await run(request)
    running -= 1
    return child
  }
  const verbs = await verbsOf(launcher)
  assert.ok(most <= 8, `${most}`)
  assert.deepEqual(verbs.filter(isSaid), [...many.map((source) => `print stdout ${source};`), 'exit 0'])
})
