import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { systemClock } from '../../../src/base/clock.ts'
import { bytesOf } from '../../../src/base/data/content.ts'
import type { CompileCache, LookupOptions } from '../../../src/cache/compile-cache.ts'
import type { CompileResult, StoredOutputs } from '../../../src/cache/compile-result.ts'
import type { ActionKey } from '../../../src/cache/digest.ts'
import { NO_PATHS, pathsIn } from '../../../src/cache/inputs/input-check.ts'
import { NOT_SHARED, type Sharing } from '../../../src/cache/sharing.ts'
import type { PeerId } from '../../../src/protocols/mesh.ts'
import type { TreeJob } from '../../../src/tools/cc/plans/tree-packer.ts'
import { REQUEST, shipmentOf } from '../worker/worker-rig.ts'
import { type AgentWorld, agentBench, BOX, COMPILE, compiled, PI, preprocessed, refusal } from './agent-rig.ts'
import { confirmedRun, FakeLauncher, printedLocal } from './fake-launcher.ts'

const CWD = '/home/ada/project'
const NO_CLOCKS = { usesDate: false, usesTime: false, usesTimestamp: false }

/** A cache that keeps in a map, and what it was asked. */
function memoryCache(known?: CompileResult, from?: PeerId) {
  const kept: { readonly key: ActionKey; readonly result: CompileResult }[] = []
  const sought: ActionKey[] = []
  const ended: number[] = []
  const looked: string[] = []
  const later: Parameters<CompileCache['storeLater']>[] = []
  return {
    kept,
    sought,
    ended,
    lookUpAndClaim: async (key: ActionKey) => {
      sought.push(key)
      return known === undefined
        ? ({ kind: 'miss', end: () => ended.push(kept.length) } as const)
        : ({ kind: 'hit', result: known, from } as const)
    },
    /** Where this node was asked to look without claiming anything. */
    looked,
    look: async (_key: ActionKey, _outputs: readonly string[], where: 'here' | 'mesh') => {
      looked.push(where)
      return known === undefined || (where === 'here' && from !== undefined)
        ? undefined
        : ({ kind: 'hit', result: known, from } as const)
    },
    /** What is not to be kept before there is time. */
    later,
    storeLater: async (...wanted: Parameters<CompileCache['storeLater']>) => void later.push(wanted),
    /** Now there is. */
    keepAll: () => {
      for (const [key, result] of later.splice(0)) kept.push({ key, result })
    },
    storeLarge: async (result: CompileResult) => result,
    storeLocally: () => assert.fail('it is of use to others, too'),
    store: async (key: ActionKey, result: CompileResult) => {
      kept.push({ key, result })
    },
  }
}

function treeOf(text = 'int main(void) { return 0; }\n') {
  const shipment = shipmentOf({ [`${CWD}/main.c`]: text })
  return {
    request: REQUEST,
    shipment,
    clocks: NO_CLOCKS,
    inputs: () => NO_PATHS,
    pathStates: () => [],
    distributable: true,
  }
}

/** main.o as a file of the cache, and what it was told. */
function storedMain(): StoredOutputs & { readonly told: string[] } {
  const told: string[] = []
  const files = new Map([['main.o', { path: '/cache/main', crc32: 1 }]])
  return { told, files, doubt: () => told.push('doubt'), release: () => told.push('release') }
}

const KNOWN: CompileResult = {
  outputs: new Map([['main.o', Buffer.from('KNOWN')]]),
  stdout: new Uint8Array(),
  stderr: Buffer.from('main.c:1: warning'),
}

test('a large output that is kept is copied from where it is kept', async () => {
  const stored = storedMain()
  const cache = { ...memoryCache(), storeLarge: async (result: CompileResult) => ({ ...result, stored }) }
  const launcher = new FakeLauncher(COMPILE)
  await agentBench({ tree: treeOf(), cache }).serve(launcher)
  assert.deepEqual([launcher.copied, stored.told], [['/cache/main'], ['release']])
})

test('a known object whose file has rotted is sent from memory, and the file is looked at again', async () => {
  const stored = storedMain()
  const launcher = new FakeLauncher(COMPILE)
  launcher.writeResults.push(false)
  const cache = memoryCache({ ...KNOWN, stored })
  await agentBench({ tree: treeOf(), cache, compileOn: () => assert.fail('nothing is compiled') }).serve(launcher)
  assert.deepEqual([launcher.copied, stored.told], [['/cache/main'], ['doubt', 'release']])
  assert.equal(launcher.verbs.filter((verb) => verb === 'write main.o KNOWN').length, 2)
})

test('so is a new one', async () => {
  const stored = storedMain()
  const cache = { ...memoryCache(), storeLarge: async (result: CompileResult) => ({ ...result, stored }) }
  const launcher = new FakeLauncher(COMPILE)
  launcher.writeResults.push(false)
  await agentBench({ tree: treeOf(), cache }).serve(launcher)
  assert.deepEqual([launcher.copied, stored.told], [['/cache/main'], ['doubt', 'release']])
  assert.equal(launcher.verbs.at(-1), 'exit 0')
})

test('what is not kept is sent', async () => {
  const cache = { ...memoryCache(), storeLarge: () => assert.fail('nothing is kept') }
  const launcher = new FakeLauncher(COMPILE)
  await agentBench({ tree: { ...treeOf(), clocks: { ...NO_CLOCKS, usesTime: true } }, cache }).serve(launcher)
  assert.deepEqual([launcher.copied, launcher.verbs.includes('write main.o OBJECT')], [[], true])
})

test('a known result is written and printed, and nothing runs', async () => {
  const cache = memoryCache(KNOWN)
  const agent = agentBench({ tree: treeOf(), cache, compileOn: () => assert.fail('nothing is compiled') })
  const launcher = new FakeLauncher(COMPILE, ['HG_BUILD=b'])
  await agent.serve(launcher)
  assert.deepEqual(launcher.verbs, [
    'write main.o KNOWN',
    'print stderr main.c:1: warning',
    'print stderr [cache local]',
    'exit 0',
  ])
  assert.equal(agent.jobs.build('b')?.byCache.get('local'), 1)
})

test('what another node knew is told with its name', async () => {
  const agent = agentBench({ tree: treeOf(), cache: memoryCache(KNOWN, PI) })
  const launcher = new FakeLauncher(COMPILE, ['HG_BUILD=b'])
  await agent.serve(launcher)
  assert.ok(launcher.verbs.includes('print stderr [cache pi]'))
  assert.equal(agent.jobs.build('b')?.byCache.get('pi'), 1)
})

test('a cache hit that cannot be written is compiled locally', async () => {
  const launcher = new FakeLauncher(COMPILE)
  launcher.writeResults.push(false)
  const agent = agentBench({ tree: treeOf(), cache: memoryCache(KNOWN) })
  await agent.serve(launcher)
  assert.equal(launcher.verbs.at(-1), `exec /usr/bin/gcc ${COMPILE.join(' ')}`)
})

test('what a peer compiled in a tree is kept, under the name by which it is sought', async () => {
  const cache = memoryCache()
  const agent = agentBench({ tree: treeOf(), cache })
  await agent.serve(new FakeLauncher(COMPILE))
  assert.equal(cache.kept.length, 1)
  assert.equal(cache.kept[0]?.key, cache.sought[0])
  assert.deepEqual(cache.kept[0]?.result.outputs, compiled().outputs)
  assert.deepEqual(cache.ended, [1], 'those who wait are told once it is kept')
})

test('another source is another name', async () => {
  const cache = memoryCache()
  for (const text of ['int a;\n', 'int b;\n', 'int a;\n']) {
    await agentBench({ tree: treeOf(text), cache }).serve(new FakeLauncher(COMPILE))
  }
  const [first, second, third] = cache.sought
  assert.notEqual(first, second)
  assert.equal(first, third)
})

test('a miss is told with what changed since the last time', async () => {
  const agent = agentBench({ cache: memoryCache() })
  const misses: unknown[] = []
  for (const text of ['int a;\n', 'int b;\n', 'int b;\n']) {
    Object.assign(agent.components.treePacker, { pack: async () => treeOf(text) })
    await agent.serve(new FakeLauncher(COMPILE))
    misses.push(agent.ended.at(-1)?.miss?.code)
  }
  assert.deepEqual(misses, ['first-time', 'source-changed', 'expired'])
  assert.equal(agent.jobs.totals.byMiss.get('first-time'), 1)
})

for (const [why, changes] of [
  ['the time of day', { usesTime: true }],
  ['the age of its source', { usesTimestamp: true }],
] as const) {
  test(`a compile that may tell ${why} is neither sought nor kept`, async () => {
    const cache = memoryCache()
    const tree = { ...treeOf(), clocks: { ...NO_CLOCKS, ...changes } }
    await agentBench({ tree, cache }).serve(new FakeLauncher(COMPILE))
    assert.deepEqual([cache.sought, cache.kept], [[], []])
  })
}

test('with --no-cache nothing is sought or kept', async () => {
  const cache = memoryCache(KNOWN)
  const launcher = new FakeLauncher(COMPILE, ['HG_CACHE=off'])
  await agentBench({ tree: treeOf(), cache }).serve(launcher)
  assert.deepEqual([cache.sought, cache.kept], [[], []])
  assert.ok(launcher.verbs.includes('write main.o OBJECT'))
})

for (const [env, where, replaces] of [
  [['HG_CACHE=off'], 'here', []],
  [['HG_CACHE=replace'], 'mesh', [true]],
] as const) {
  test(`with ${env} the new result overrules others before it is delivered: ${where}`, async () => {
    const cache = memoryCache(KNOWN)
    const launcher = new FakeLauncher(COMPILE, env)
    const agent = agentBench({ tree: treeOf(), cache })
    const overruled: unknown[] = []
    agent.components.cacheRules.overrule = (_key, fresh, scope) =>
      void overruled.push([
        String(fresh?.outputs.get('main.o')),
        scope.replicas ? 'mesh' : 'here',
        launcher.verbs.includes('exit 0'),
      ])
    await agent.serve(launcher)
    assert.deepEqual(overruled, [['OBJECT', where, false]])
    assert.deepEqual([cache.sought, cache.kept.map(({ result }) => result.replaces)], [[], replaces])
  })
}

test('--recache with --no-remote tells no peer', async () => {
  const agent = agentBench({ tree: treeOf(), cache: memoryCache(KNOWN) })
  const scopes = new Set<Sharing>()
  agent.components.cacheRules.overrule = (_key, _fresh, scope) => void scopes.add(scope)
  await agent.serve(new FakeLauncher(COMPILE, ['HG_CACHE=replace', 'HG_REMOTE=off']))
  assert.deepEqual([...scopes], [NOT_SHARED])
})

test('what failed elsewhere is not kept, and those who wait for it are let go', async () => {
  const cache = memoryCache()
  const compileOn = async () => compiled({ exitCode: 1, outputs: new Map() })
  const agent = agentBench({ tree: treeOf(), cache, compileOn })
  await agent.serve(new FakeLauncher(COMPILE, [], () => ({ exitCode: 1, stderr: Buffer.from('error') })))
  assert.deepEqual([cache.kept, cache.ended], [[], [0]])
})

const RULE = Buffer.from('main.o: main.c\n')

/** A compile that has to run here, over files that were at rest long before. */
function alone(options: { readonly objectTime?: 'fresh' | 'stale'; readonly changes?: boolean } = {}) {
  const { objectTime = 'fresh', changes = false } = options
  const cache = memoryCache()
  const agent = agentBench({ peers: [], cache })
  const { treeFiles: files } = agent
  Object.assign(agent.components.treePacker, {
    pack: async () => ({ ...treeOf(), inputs: () => ({ files: pathsIn(CWD, ['main.c']), probed: [] }) }),
  })
  Object.assign(agent.components.files, { read: () => RULE })
  const now = systemClock.wallTime()
  files.now = now - 60_000
  files.write(`${CWD}/main.c`, 'int main(void) { return 0; }\n')
  if (objectTime === 'stale') files.write(`${CWD}/main.o`, 'OLD')
  const launcher = new FakeLauncher(COMPILE, [], ({ argv }) => {
    if (argv.includes('-M')) return { stdout: RULE }
    files.now = now + 1_000
    if (objectTime === 'fresh') files.write(`${CWD}/main.o`, 'HERE')
    if (changes) files.write(`${CWD}/main.c`, 'int main(void) { return 1; }\n')
    return { exitCode: 0, stderr: Buffer.from('main.c:1: warning') }
  })
  /** Serves it, and waits for what goes on once the launcher has ended. */
  const serve = async () => {
    await agent.serve(launcher)
    await setImmediate()
  }
  return { agent, cache, launcher, serve }
}

test('a local compile is stored although its launcher, which has other mounts, has exited', async () => {
  const { agent, cache, serve } = alone()
  Object.assign(agent.components, { fileView: 'mnt:[4] 2:3' })
  await serve()
  cache.keepAll()
  assert.equal(cache.kept.length, 1)
})

test('what was compiled here is kept too, with what it printed', async () => {
  const { cache, launcher, serve } = alone()
  await serve()
  assert.deepEqual(launcher.verbs, [
    printedLocal('no-peers'),
    ...confirmedRun(COMPILE),
    'print stderr main.c:1: warning',
    'exit 0',
  ])
  assert.equal(cache.kept.length, 0, 'a build without peers does not wait for that')
  cache.keepAll()
  const [kept] = cache.kept
  assert.equal(Buffer.from(bytesOf(kept?.result.outputs.get('main.o')) ?? '').toString(), 'HERE')
  assert.equal(Buffer.from(kept?.result.stderr ?? '').toString(), 'main.c:1: warning')
})

test('but not when a source changed meanwhile', async () => {
  const { cache, serve } = alone({ changes: true })
  await serve()
  cache.keepAll()
  assert.deepEqual(cache.kept, [])
})

test('nor when one of its sources is gone', async () => {
  const { agent, cache, launcher, serve } = alone()
  const run = launcher.run.bind(launcher)
  launcher.run = (request) => {
    agent.treeFiles.remove(`${CWD}/main.c`)
    return run(request)
  }
  await serve()
  cache.keepAll()
  assert.deepEqual(cache.kept, [])
})

test('nor when its assembler became another meanwhile', async () => {
  const { agent, cache, launcher, serve } = alone()
  const run = launcher.run.bind(launcher)
  launcher.run = (request) => {
    Object.assign(agent.components.toolchains, { runsOtherPrograms: () => true })
    return run(request)
  }
  await serve()
  cache.keepAll()
  assert.deepEqual(cache.kept, [])
})

for (const [what, later, keeps] of [
  ['is kept when its response file holds the same', '-c main.c -o main.o', 1],
  ['is not when that changed meanwhile: the compiler may have read either', '-DX -c main.c -o main.o', 0],
] as const) {
  test(`what was compiled here ${what}`, async () => {
    const { agent, cache, launcher, serve } = alone()
    let held = '-c main.c -o main.o'
    Object.assign(agent.components.files, { read: (path: string) => (path.endsWith('.d') ? RULE : Buffer.from(held)) })
    Object.assign(launcher.hello, { args: ['@args'] })
    const run = launcher.run.bind(launcher)
    launcher.run = (request) => {
      held = later
      return run(request)
    }
    await serve()
    assert.deepEqual([cache.sought.length, cache.later.length], [1, keeps])
  })
}

test('with another assembler in PATH a compile is done here, and nothing is sought or kept', async () => {
  const { agent, cache, launcher, serve } = alone()
  Object.assign(agent.components.toolchains, { runsOtherPrograms: () => true })
  await serve()
  cache.keepAll()
  assert.deepEqual(launcher.verbs, [printedLocal('other-programs'), `exec /usr/bin/gcc ${COMPILE.join(' ')}`])
  assert.deepEqual([cache.sought, cache.kept], [[], []])
})

test('what had to be compiled here among peers is kept at once: they may ask for it', async () => {
  const { agent, cache, serve } = alone()
  Object.assign(agent.components.dispatcher, { acquire: async () => ({ to: 'local', reason: 'peers-busy' }) })
  await serve()
  assert.deepEqual([cache.kept.length, cache.later], [1, []])
})

test('nor when the object is from before', async () => {
  const { cache, serve } = alone({ objectTime: 'stale' })
  await serve()
  assert.deepEqual([cache.kept, cache.later], [[], []])
})

test('nor when the call made a program: the object beside it is of another call', async () => {
  const { cache, launcher, serve } = alone()
  Object.assign(launcher.hello, { args: ['main.c', '-o', 'main'] })
  await serve()
  assert.deepEqual([cache.kept, cache.later], [[], []])
})

test('nor when a peer had failed with the same files: it may read more of them', async () => {
  const { agent, cache, launcher, serve } = alone()
  Object.assign(agent.components, { compileOn: async () => compiled({ exitCode: 1, outputs: new Map() }) })
  Object.assign(agent.components.dispatcher, {
    look: () => ({ to: 'peer', peer: PI }),
    acquire: async () => ({ to: 'peer', peer: PI, expectedMs: 100, release: () => undefined }),
  })
  await serve()
  assert.ok(launcher.verbs.includes(printedLocal('remote-failed')))
  assert.deepEqual([cache.kept, cache.later], [[], []])
})

for (const [how, args] of [
  ['in another way', ['-fplugin=x.so', '-c', 'main.c', '-o', 'main.o']],
  ['from the cache', ['-c', 'other.c', '-o', './main.o']],
] as const) {
  test(`nor when another call wrote the same object meanwhile, ${how}`, async () => {
    const { agent, cache, launcher, serve } = alone()
    const run = launcher.run.bind(launcher)
    launcher.run = async (request) => {
      const other = agentBench({ tree: treeOf(), cache: memoryCache(KNOWN) })
      Object.assign(other.components, { pendingOutputs: agent.components.pendingOutputs })
      await other.serve(new FakeLauncher(args))
      return run(request)
    }
    await serve()
    assert.deepEqual([cache.kept, cache.later], [[], []])
  })
}

test('on a terminal, too, what was compiled here is kept, and says what it says there', async () => {
  const { cache, launcher, serve } = alone()
  Object.assign(launcher.hello, { stderrIsTerminal: true, env: ['LC_ALL=C.UTF-8', 'TERM=xterm'] })
  await serve()
  assert.deepEqual(launcher.verbs.slice(1), [
    ...confirmedRun(['-fdiagnostics-color=always', ...COMPILE]),
    'run stty size',
    'print stderr main.c:1: warning',
    'exit 0',
  ])
  cache.keepAll()
  const [kept] = cache.kept
  assert.deepEqual(
    kept?.result.diagnostics,
    new Map([['-fdiagnostics-color=always', Buffer.from('main.c:1: warning')]]),
  )
})

test('the compiler runs untouched if the terminal’s diagnostics format is unknown', async () => {
  const { cache, launcher, serve } = alone()
  Object.assign(launcher.hello, { stderrIsTerminal: true, args: ['-fdiagnostics-color=auto', ...COMPILE] })
  await serve()
  assert.equal(launcher.verbs.at(-1), `exec /usr/bin/gcc -fdiagnostics-color=auto ${COMPILE.join(' ')}`)
  assert.deepEqual([cache.kept, cache.later], [[], []])
})

test('a cached result whose diagnostics have another format is compiled again, and nobody waits for it', async () => {
  const cache = memoryCache(KNOWN)
  const launcher = new FakeLauncher(COMPILE, ['LC_ALL=C'])
  const agent = agentBench({ tree: treeOf(), cache })
  await agent.serve(launcher)
  assert.ok(launcher.verbs.includes('print stderr [remote pi]'))
  assert.equal(cache.kept.length, 1)
  assert.deepEqual(agent.ended.at(-1)?.miss, { code: 'other-words' })
})

test('a peer gets the diagnostics format apart from the environment', async () => {
  const told: unknown[] = []
  const compileOn: AgentWorld['compileOn'] = async (_peer, { env, format }) => {
    told.push({ env, format })
    return compiled()
  }
  const agent = agentBench({ compileOn })
  const pack = async ({ shippedEnv: env, format }: TreeJob) => ({ ...treeOf(), request: { ...REQUEST, env, format } })
  Object.assign(agent.components, { treePacker: { ...agent.components.treePacker, pack } })
  const launcher = new FakeLauncher(COMPILE)
  Object.assign(launcher.hello, { env: ['LC_ALL=C'] })
  await agent.serve(launcher)
  assert.deepEqual(told, [{ env: ['LC_ALL=C.UTF-8'], format: { args: [], env: ['LC_ALL=C'] } }])
})

test('a peer that refuses the tree gets the text, and is not blamed', async () => {
  const ways: string[] = []
  const compileOn = async (_peer: unknown, _request: unknown, { kind }: { readonly kind: string }) => {
    ways.push(kind)
    if (kind === 'tree') throw refusal('tree-refused')
    return compiled()
  }
  const agent = agentBench({ tree: treeOf(), compileOn })
  await agent.serve(new FakeLauncher(COMPILE, ['HG_BUILD=b'], preprocessed))
  assert.deepEqual(ways, ['tree', 'text'])
  assert.deepEqual([...agent.refusedTrees], [PI])
  assert.deepEqual(agent.blamed, [])
})

test('nor when a header has come before another on the search path meanwhile', async () => {
  const { agent, cache, serve } = alone()
  const trees = [treeOf(), { ...treeOf(), shipment: shipmentOf({ [`${CWD}/main.c`]: '', [`${CWD}/new.h`]: '' }) }]
  Object.assign(agent.components.treePacker, { pack: async () => trees.shift() })
  await serve()
  cache.keepAll()
  assert.deepEqual([cache.kept, trees], [[], []])
})

/** A cache in a mesh of two, where the other node is both a worker and the only replica. */
function cacheBesideReplica() {
  const cache = memoryCache()
  const from: (PeerId | undefined)[] = []
  const spared: boolean[] = []
  return {
    ...cache,
    /** Whether the replica was not to be asked, each time. */
    spared,
    /** Where what was kept had come from. */
    from,
    lookUpAndClaim: async (key: ActionKey, _outputs: unknown, _signal: unknown, { spares }: LookupOptions) => {
      spared.push(spares?.(PI) ?? false)
      return cache.lookUpAndClaim(key)
    },
    storeLarge: async (result: CompileResult) => result,
    store: async (key: ActionKey, result: CompileResult, _costMs: number, peer?: PeerId) => {
      from.push(peer)
      return cache.store(key, result)
    },
  }
}

test('a mesh that knew nothing lately is asked and told to compile in one', async () => {
  const cache = cacheBesideReplica()
  const wishes: unknown[] = []
  const compileOn: AgentWorld['compileOn'] = async (_peer, { cache: wish }) => {
    wishes.push(wish)
    return compiled({ kept: true })
  }
  const agent = agentBench({ tree: treeOf(), cache, compileOn, unlucky: true })
  await agent.serve(new FakeLauncher(COMPILE))
  assert.deepEqual([cache.spared, wishes, cache.from], [[true], ['find'], [PI]])
  assert.equal(agent.ended.at(-1)?.place.at, 'peer')
  assert.equal(agent.ended.at(-1)?.miss?.code, 'first-time')
})

test('what the compiler knew then counts as a hit of the mesh, and the next is asked for first again', async () => {
  const cache = cacheBesideReplica()
  const wishes: unknown[] = []
  const compileOn: AgentWorld['compileOn'] = async (_peer, { cache: wish }) => {
    wishes.push(wish)
    return compiled({ cached: true, kept: true })
  }
  const agent = agentBench({ tree: treeOf(), cache, compileOn, unlucky: true })
  const launcher = new FakeLauncher(COMPILE, ['HG_BUILD=b'])
  await agent.serve(launcher)
  assert.ok(launcher.verbs.includes('print stderr [cache pi]'))
  assert.deepEqual(agent.ended.at(-1)?.place, { at: 'cache', name: 'pi' })
  assert.equal(agent.ended.at(-1)?.miss, undefined)
  assert.equal(cache.kept.length, 1)
  await agent.serve(new FakeLauncher(COMPILE))
  assert.deepEqual(
    [cache.spared, wishes],
    [
      [true, false],
      ['find', 'keep'],
    ],
  )
})

test('a replica is asked first when this node might refuse its result', async () => {
  const cache = cacheBesideReplica()
  const agent = agentBench({ tree: treeOf(), cache, unlucky: true })
  agent.components.cacheRules.isRestricted = () => true
  await agent.serve(new FakeLauncher(COMPILE))
  assert.deepEqual(cache.spared, [false])
})

for (const [why, world] of [
  ['a date comes into the key', { tree: { ...treeOf(), clocks: { ...NO_CLOCKS, usesDate: true } } }],
  ['the tree is not distributable', { tree: { ...treeOf(), distributable: false } }],
  ['the replica has no room', { peers: [BOX] }],
  ['the mesh has known most so far', { unlucky: false }],
] as readonly (readonly [string, AgentWorld])[]) {
  test(`a replica is asked first when ${why}`, async () => {
    const cache = cacheBesideReplica()
    const usual = { tree: treeOf(), cache, unlucky: true }
    const agent = agentBench({ ...usual, ...world })
    await agent.serve(new FakeLauncher(COMPILE))
    assert.deepEqual(cache.spared, [false])
  })
}
