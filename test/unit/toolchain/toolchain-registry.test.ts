import assert from 'node:assert/strict'
import {
  appendFileSync,
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { dirname } from 'node:path'
import { describe, type TestContext, test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { sha256 } from '../../../src/base/data/digest.ts'
import { hasText } from '../../../src/base/files/has-text.ts'
import { TIMESTAMP_GRANULE_MS } from '../../../src/base/files/settled.ts'
import { StatTrust } from '../../../src/base/files/stat-trust.ts'
import { systemSyncFiles } from '../../../src/base/files/system-sync-files.ts'
import {
  TOOLCHAIN_HASH_ATTEMPTS,
  TOOLCHAIN_PATIENCE_MS,
  TOOLCHAIN_RETRY_MAX_MS,
  TOOLCHAIN_RETRY_MIN_MS,
} from '../../../src/base/limits/limits.ts'
import { silentLog } from '../../../src/base/log.ts'
import type { FileEntry } from '../../../src/inputs/entries.ts'
import { PathTable } from '../../../src/inputs/path-table.ts'
import { readToolchainCache } from '../../../src/toolchain/toolchain-cache.ts'
import { absentPart, areUnchanged, digestOfFile, stampFile } from '../../../src/toolchain/toolchain-files.ts'
import type { ToolchainKind } from '../../../src/toolchain/toolchain-kind.ts'
import type { ToolchainProcesses } from '../../../src/toolchain/toolchain-process.ts'
import { ToolchainRegistry } from '../../../src/toolchain/toolchain-registry.ts'
import { condaFolders } from '../../../src/tools/cc/toolchain/compiler-folders.ts'
import { kindOf } from '../../../src/tools/registry.ts'
import { SimClock } from '../../sim/clock.ts'
import { FakeMachine, GCC_ABOUT } from './fake-compilers.ts'

const GCC = { about: GCC_ABOUT, object: 'object' }

/** A machine with one gcc, and a node's registry on it. */
function machineWithGcc(context: TestContext) {
  const machine = new FakeMachine(context)
  const clock = new SimClock()
  const gcc = machine.program('bin/gcc', GCC)
  const cacheFile = machine.path('state/toolchains.json')
  const start = (untilIdle?: () => Promise<void>) => {
    const { processes } = machine
    return new ToolchainRegistry(
      { kindOf, clock, log: silentLog, processes, ...(untilIdle && { untilIdle }) },
      { cacheFile, pathFolders: [machine.path('bin')] },
    )
  }
  return { machine, clock, gcc, cacheFile, start, registry: start() }
}

describe('the compilers of a machine', () => {
  test('are queried once for concurrent lookups', async (context) => {
    const { machine, gcc, registry } = machineWithGcc(context)
    const [one, other] = await Promise.all([registry.byDriver(gcc), registry.byDriver(gcc)])
    assert.ok(one !== undefined)
    assert.equal(other, one)
    const { length } = machine.asked
    assert.equal(await registry.byDriver(gcc), one)
    assert.equal(machine.asked.length, length)
    await registry.flush()
  })

  test('are asked once under all their names', async (context) => {
    const { machine, gcc, registry } = machineWithGcc(context)
    const cc = machine.link('bin/cc', 'gcc')
    const one = await registry.byDriver(cc)
    assert.equal((await registry.byDriver(gcc))?.id, one?.id)
    assert.equal(machine.asked.filter((question) => question.endsWith(' -v')).length, 1)
    assert.deepEqual(registry.all(), [one])
    await registry.flush()
  })

  test('get a new ID after an upgrade, which the next call notices', async (context) => {
    const { machine, gcc, registry } = machineWithGcc(context)
    const old = await registry.byDriver(gcc)
    machine.program('bin/gcc', { ...GCC, about: GCC_ABOUT.replace('12.2.0', '12.3.0') }, '\x7fELF new')
    const upgraded = await registry.byDriver(gcc)
    assert.ok(old !== undefined && upgraded !== undefined)
    assert.notEqual(upgraded.id, old.id)
    assert.equal(await registry.byId(old.id), undefined, 'the old one is not run for a peer')
    assert.equal((await registry.byId(upgraded.id))?.id, upgraded.id)
    await registry.flush()
  })

  test('get a new ID after an upgrade of a symlink target', async (context) => {
    const { machine, registry } = machineWithGcc(context)
    const cc = machine.link('bin/cc', 'gcc')
    const old = await registry.byDriver(cc)
    machine.program('bin/gcc', { ...GCC, object: 'other' }, '\x7fELF new')
    assert.notEqual((await registry.byDriver(cc))?.id, old?.id)
    await registry.flush()
  })

  test('serve all of several requests that arrive after their files were touched', async (context) => {
    const { gcc, registry } = machineWithGcc(context)
    const { id } = (await registry.byDriver(gcc)) ?? assert.fail('gcc is identified')
    utimesSync(gcc, 1, 1)
    const first = registry.byId(id)
    await Promise.resolve() // The first request has started the identification.
    assert.deepEqual([(await registry.byId(id))?.id, (await first)?.id], [id, id])
    await registry.flush()
  })

  test('are hashed again in each build where stamps prove nothing', async (context) => {
    const { machine, clock, gcc, cacheFile } = machineWithGcc(context)
    const statTrust = new StatTrust({ clock, kindOf: () => 'unknown' })
    const table = new PathTable({ files: systemSyncFiles(statTrust), clock })
    const components = { kindOf, clock, log: silentLog, processes: machine.processes, statTrust, table }
    const registry = new ToolchainRegistry(components, { cacheFile, pathFolders: [] })
    const old = await registry.byDriver(gcc)
    const { length } = machine.asked
    statTrust.enter('second')
    assert.equal(await registry.byDriver(gcc), old)
    assert.equal(machine.asked.length, length, 'equal contents need no questions')
    // Only an image can change a file and keep its stamp.
    context.mock.method(table, 'digest', async () => ({ digest: sha256('the next release'), bytes: 16 }))
    assert.equal(await registry.byDriver(gcc), old)
    statTrust.enter('third')
    const replaced = await registry.byDriver(gcc)
    assert.ok(replaced !== undefined && replaced.id !== old?.id)
    await registry.flush()
  })

  test('are the same again when files were only touched', async (context) => {
    const { gcc, registry } = machineWithGcc(context)
    const before = await registry.byDriver(gcc)
    utimesSync(gcc, 1, 1)
    assert.equal((await registry.byDriver(gcc))?.id, before?.id)
    await registry.flush()
  })

  test('are forgotten once they are removed', async (context) => {
    const { gcc, registry } = machineWithGcc(context)
    const id = (await registry.byDriver(gcc))?.id
    renameSync(gcc, `${gcc}.away`)
    assert.equal(await registry.byDriver(gcc), undefined)
    assert.ok(id !== undefined)
    assert.equal(await registry.byId(id), undefined)
    await registry.flush()
  })

  test('are not queried again if they turn out to be unsupported', async (context) => {
    const { machine, registry } = machineWithGcc(context)
    const other = machine.program('bin/clang', { about: 'something else' })
    assert.equal(await registry.byDriver(other), undefined)
    const { length } = machine.asked
    assert.equal(await registry.byDriver(other), undefined)
    assert.equal(machine.asked.length, length)
    assert.deepEqual(registry.all(), [])
    await registry.flush()
  })

  test('get a new ID once a file appears that they would use', async (context) => {
    const { machine, registry } = machineWithGcc(context)
    const own = machine.path('lib/gcc')
    const searched = `install: ${own}/\nprograms: =${own}/\nlibraries: =${own}/\n`
    const gcc = machine.program('bin/gcc', { ...GCC, searched, programs: {} })
    machine.program('lib/gcc/cc1')
    const before = await registry.byDriver(gcc)
    const specs = machine.program('lib/gcc/specs')
    const about = GCC_ABOUT.replace('Using built-in specs.', `Reading specs from ${specs}`)
    machine.speaks('bin/gcc', { ...GCC, about, searched })
    const withSpecs = await registry.byDriver(gcc)
    const as = machine.program('lib/gcc/as')
    machine.speaks('bin/gcc', { ...GCC, about, searched, programs: { as } })
    const withAssembler = await registry.byDriver(gcc)
    assert.equal(new Set([before?.id, withSpecs?.id, withAssembler?.id, undefined]).size, 4)
    await registry.flush()
  })
})

describe('a scan of the machine', () => {
  const driversOf = (registry: ToolchainRegistry) => registry.all().map(({ driver }) => driver)
  const troubleWith = (registry: ToolchainRegistry, compiler: string) =>
    registry.unidentified().find(({ path }) => path === compiler)?.why

  test('waits for idle time before identifying compilers that no call has used', async (context) => {
    const { machine, gcc, start } = machineWithGcc(context)
    machine.program('bin/g++', { about: GCC_ABOUT, object: 'another object' })
    const [asked, untilIdle] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    const registry = start(() => {
      asked.resolve()
      return untilIdle.promise
    })
    await registry.byDriver(gcc)
    const looking = registry.look()
    await Promise.race([asked.promise, looking])
    assert.equal(registry.all().length, 1)
    untilIdle.resolve()
    await looking
    assert.equal(registry.all().length, 2)
    await registry.flush()
  })

  test('identifies the copy of a driver that a peer asks for, if the scan has not reached it', async (context) => {
    const { machine, gcc, start } = machineWithGcc(context)
    const copy = machine.program('bin/gcc-12', GCC, '\x7fELF bin/gcc')
    const [asked, untilIdle] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    const registry = start(() => {
      asked.resolve()
      return untilIdle.promise
    })
    const first = await registry.byDriver(gcc)
    assert.ok(first !== undefined)
    const looking = registry.look()
    await asked.promise
    assert.equal((await registry.byId(first.id, copy))?.driver, copy)
    const outside = machine.program('other/gcc', GCC, '\x7fELF bin/gcc')
    assert.equal((await registry.byId(first.id, outside))?.driver, gcc)
    untilIdle.resolve()
    await looking
    await registry.flush()
  })

  test('finds the compilers in PATH', async (context) => {
    const { gcc, registry } = machineWithGcc(context)
    await registry.look()
    assert.deepEqual(driversOf(registry), [gcc])
    await registry.stop()
  })

  test('finds those of environments that no PATH leads to, also when one was made since', async (context) => {
    const machine = new FakeMachine(context)
    const gcc = machine.program('envs/one/bin/x86_64-conda-linux-gnu-gcc', GCC)
    machine.program('home/.conda/environments.txt', undefined, `/gone\n${machine.path('envs/one')}\n\nrelative\n`)
    const init = {
      cacheFile: machine.path('state/toolchains.json'),
      pathFolders: [],
      moreFolders: () => condaFolders([machine.path('home'), machine.path('other')]),
    }
    const { processes } = machine
    const registry = new ToolchainRegistry({ kindOf, clock: new SimClock(), log: silentLog, processes }, init)
    await registry.look()
    assert.deepEqual(driversOf(registry), [gcc])
    const other = machine.program('envs/two/bin/gcc', { ...GCC, object: 'two' })
    machine.program(
      'home/.conda/environments.txt',
      undefined,
      [machine.path('envs/one'), machine.path('envs/two')].join('\n'),
    )
    await registry.look()
    assert.deepEqual(driversOf(registry), [gcc, other])
    await registry.stop()
  })

  test('finds out what was upgraded, installed and removed since, though no call asks for it', async (context) => {
    const { machine, gcc, registry } = machineWithGcc(context)
    await registry.look()
    const [old] = registry.all()
    machine.program('bin/gcc', { ...GCC, object: 'other' }, '\x7fELF new')
    await registry.look()
    const [upgraded] = registry.all()
    assert.ok(old !== undefined && upgraded !== undefined)
    assert.notEqual(upgraded.id, old.id)

    const newer = machine.program('bin/gcc-13', { ...GCC, object: 'thirteen' })
    await registry.look()
    assert.deepEqual(driversOf(registry), [gcc, newer])

    rmSync(gcc)
    await registry.look()
    assert.deepEqual(driversOf(registry), [newer])
    await registry.stop()
  })

  test('runs no compiler while nothing has changed', async (context) => {
    const { machine, registry } = machineWithGcc(context)
    await registry.look()
    machine.asked.length = 0
    await registry.look()
    await registry.look()
    assert.deepEqual(machine.asked, [])
    await registry.stop()
  })

  test('finds a half-installed compiler once it is complete', async (context) => {
    const { machine, clock, gcc, registry } = machineWithGcc(context)
    machine.speaks('bin/gcc', { about: GCC_ABOUT }) // Without its `cc1`, which comes with the next package.
    await registry.look()
    assert.equal(troubleWith(registry, gcc), 'it cannot compile a test file: cannot')
    assert.equal(await registry.byDriver(gcc), undefined)
    machine.speaks('bin/gcc', GCC)
    await clock.run(TOOLCHAIN_RETRY_MIN_MS)
    await registry.look()
    assert.deepEqual([driversOf(registry), troubleWith(registry, gcc)], [[gcc], undefined])
    await registry.stop()
  })

  test('backs off from a compiler that never answers', async (context) => {
    const { machine, clock, gcc, registry } = machineWithGcc(context)
    machine.speaks('bin/gcc', { ...GCC, silentOn: '-v' })
    const asked: number[] = []
    while (clock.now() < 4 * TOOLCHAIN_RETRY_MAX_MS) {
      machine.asked.length = 0
      await registry.look()
      if (machine.asked.includes(`${gcc} -v`)) asked.push(clock.now())
      await clock.run(TOOLCHAIN_RETRY_MIN_MS)
    }
    const pauses = asked.slice(1).map((at, index) => at - (asked[index] ?? 0))
    assert.deepEqual(
      pauses,
      pauses.toSorted((a, b) => a - b),
    )
    assert.deepEqual([pauses[0], pauses.at(-1)], [TOOLCHAIN_RETRY_MIN_MS, TOOLCHAIN_RETRY_MAX_MS])
    await registry.stop()
  })
})

test('a call does not wait for a compiler that takes minutes to answer, which is known all the same', async (context) => {
  const { machine, clock, gcc, cacheFile } = machineWithGcc(context)
  const asked = Promise.withResolvers<void>()
  const answering = Promise.withResolvers<void>()
  const processes: ToolchainProcesses = {
    ask: async (argv, init) => {
      asked.resolve()
      await answering.promise
      return machine.processes.ask(argv, init)
    },
  }
  const registry = new ToolchainRegistry({ kindOf, clock, log: silentLog, processes }, { cacheFile, pathFolders: [] })
  const first = registry.byDriver(gcc)
  await asked.promise
  await clock.run(TOOLCHAIN_PATIENCE_MS)
  assert.deepEqual([await first, await registry.byDriver(gcc)], [undefined, undefined])
  answering.resolve()
  await registry.stop()
  assert.equal((await registry.byDriver(gcc))?.driver, gcc)
})

test('a call waits longer for a toolchain that is as costly to identify as rustc', async (context) => {
  const { machine, clock, gcc, cacheFile } = machineWithGcc(context)
  const [asked, answering] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const identify: ToolchainKind['identify'] = async (...args) => {
    asked.resolve()
    await answering.promise
    return kindOf(gcc).identify(...args)
  }
  const components = {
    clock,
    log: silentLog,
    processes: machine.processes,
    kindOf: () => ({ ...kindOf('rustc'), identify }),
  }
  const registry = new ToolchainRegistry(components, { cacheFile, pathFolders: [] })
  const found = registry.ofProgram(gcc)
  await asked.promise
  await clock.run(2 * TOOLCHAIN_PATIENCE_MS)
  answering.resolve()
  assert.equal((await found)?.driver, gcc)
  await registry.stop()
})

test('compilers are identified where TMPDIR names a folder that is not there', async (context) => {
  const { machine, gcc, registry } = machineWithGcc(context)
  const before = process.env['TMPDIR']
  process.env['TMPDIR'] = machine.path('gone')
  try {
    assert.equal((await registry.byDriver(gcc))?.driver, gcc)
  } finally {
    if (before === undefined) delete process.env['TMPDIR']
    else process.env['TMPDIR'] = before
  }
  await registry.stop()
})

describe('the assembler of a call', () => {
  /** Whether gcc starts another in a call with this PATH, below the machine's folder. */
  function bench(context: TestContext) {
    const { machine, gcc, registry } = machineWithGcc(context)
    machine.program('bin/as')
    machine.program('bin/objcopy')
    machine.link('links/as', '../bin/as')
    machine.program('own/as', undefined, '#!/bin/sh\n')
    machine.program('tools/objcopy')
    machine.program('copy/as', undefined, '\x7fELF bin/as')
    machine.program('locked/as')
    chmodSync(machine.path('locked/as'), 0o644)
    const runsOtherPrograms = async (path: string, ...args: readonly string[]) => {
      await registry.byDriver(gcc)
      await registry.flush()
      const folders = path.split(':').map((folder) => (folder === '' ? '' : machine.path(folder)))
      const env = new Map([['PATH', folders.join(':')]])
      return registry.runsOtherPrograms({ compiler: gcc, args: ['-c', 'x.c', ...args], cwd: machine.path('own'), env })
    }
    return { machine, runsOtherPrograms }
  }

  const CALLS: readonly (readonly [string, boolean, string, ...(readonly string[])])[] = [
    ['is the compiler’s in the folders that a worker looks in', false, 'bin'],
    ['is the first one in PATH', true, 'own:bin'],
    ['is not one that comes later', false, 'bin:own'],
    ['is the same behind a link', false, 'gone:links'],
    ['is the same as a copy', false, 'copy:bin'],
    ['is not one that cannot be run', false, 'locked:bin'],
    ['is one in the folder of the call where PATH says so', true, ':bin'],
    ['has its objects taken apart', true, 'tools:bin', '-gsplit-dwarf'],
    ['has no other tools by its side else', false, 'tools:bin'],
    ['is another where there is none', true, 'gone'],
  ]
  for (const [name, others, path, ...args] of CALLS) {
    test(name, async (context) => assert.equal(await bench(context).runsOtherPrograms(path, ...args), others))
  }

  test('is looked for at each call', async (context) => {
    const { machine, runsOtherPrograms } = bench(context)
    assert.equal(await runsOtherPrograms('new:bin'), false)
    machine.program('new/as')
    assert.equal(await runsOtherPrograms('new:bin'), true)
  })
})

test('a wrapper starts the compiler that comes next in the PATH of the call', async (context) => {
  const { machine, start } = machineWithGcc(context)
  machine.program('bin/ccache')
  machine.program('bin/as')
  const wrapper = machine.link('ccache/gcc', '../bin/ccache')
  machine.program('other/gcc', GCC, 'another')
  for (const registry of [start(), start()]) {
    assert.ok((await registry.byDriver(wrapper)) !== undefined)
    await registry.flush()
    const runsOtherPrograms = (...folders: readonly string[]) => {
      const env = new Map([['PATH', folders.map((folder) => machine.path(folder)).join(':')]])
      return registry.runsOtherPrograms({ compiler: wrapper, args: ['-c', 'x.c'], cwd: '/', env })
    }
    assert.deepEqual([runsOtherPrograms('ccache', 'bin'), runsOtherPrograms('ccache', 'other', 'bin')], [false, true])
  }
})

describe('a script called gcc', () => {
  const scriptOf = (machine: FakeMachine, text: string) => machine.program('scripts/gcc', undefined, text)

  test('that only starts gcc is that gcc, until either of them changes', async (context) => {
    const { machine, gcc, registry, start } = machineWithGcc(context)
    machine.program('bin/as')
    const newer = machine.program('newer/gcc', { ...GCC, object: 'other' }, '\x7fELF new')
    const named = machine.link('default/gcc', gcc)
    const script = scriptOf(machine, `#!/bin/sh\n# ours\nexec ${named} "$@"\n`)
    const known = await registry.byDriver(script)
    assert.equal(known?.id, (await registry.byDriver(gcc))?.id)
    await registry.flush()
    for (const each of [registry, start()]) {
      assert.equal((await each.byDriver(script))?.id, known?.id)
      const call = { compiler: script, args: ['-c', 'x.c'], cwd: '/' }
      const runsOtherPrograms = (...variables: readonly [string, string][]) =>
        each.runsOtherPrograms({ ...call, env: new Map([['PATH', machine.path('bin')], ...variables]) })
      assert.deepEqual([runsOtherPrograms(), runsOtherPrograms(['BASH_ENV', 'x'])], [false, true])
    }
    rmSync(named)
    machine.link('default/gcc', newer)
    assert.equal((await registry.byDriver(script))?.id, (await registry.byDriver(newer))?.id)
    scriptOf(machine, `#!/bin/sh\nexec ${gcc} "$@"\n`)
    assert.equal((await registry.byDriver(script))?.id, known?.id)
    await registry.flush()
  })

  const OTHERS: readonly (readonly [string, (gcc: string) => string])[] = [
    ['adds an option', (gcc) => `#!/bin/sh\nexec ${gcc} -O2 "$@"\n`],
    ['parts arguments anew', (gcc) => `#!/bin/sh\nexec ${gcc} $@\n`],
    ['sets a variable', (gcc) => `#!/bin/sh\nCPATH=/x exec ${gcc} "$@"\n`],
    ['does something first', (gcc) => `#!/bin/sh\necho "$@" >>/tmp/log\nexec ${gcc} "$@"\n`],
    ['does something afterwards', (gcc) => `#!/bin/sh\n${gcc} "$@"\necho done\n`],
    ['goes by the folder', () => '#!/bin/sh\nexec ./gcc "$@"\n'],
    ['has a shell with options', (gcc) => `#!/bin/sh -x\nexec ${gcc} "$@"\n`],
    ['starts what is for C++', (gcc) => `#!/bin/sh\nexec ${gcc.replace('gcc', 'g++')} "$@"\n`],
    ['starts itself', (gcc) => `#!/bin/sh\nexec ${gcc.replace('bin', 'scripts')} "$@"\n`],
  ]
  for (const [what, textFor] of OTHERS) {
    test(`is not seen through when it ${what}`, async (context) => {
      const { machine, gcc, registry } = machineWithGcc(context)
      machine.program('bin/g++', GCC)
      assert.equal(await registry.byDriver(scriptOf(machine, textFor(gcc))), undefined)
    })
  }
})

describe('identities survive a restart', () => {
  test('and no compiler is asked again', async (context) => {
    const { machine, gcc, registry, start } = machineWithGcc(context)
    const learned = await registry.byDriver(gcc)
    await registry.flush()
    machine.asked.length = 0
    assert.deepEqual(await start().byDriver(gcc), learned)
    assert.deepEqual(machine.asked, [])
  })

  test('unless the compiler has changed', async (context) => {
    const { machine, gcc, registry, start } = machineWithGcc(context)
    const learned = await registry.byDriver(gcc)
    await registry.flush()
    machine.program('bin/gcc', { ...GCC, object: 'other' }, '\x7fELF new')
    const restarted = start()
    const now = await restarted.byDriver(gcc)
    assert.ok(now !== undefined)
    assert.notEqual(now.id, learned?.id)
    await restarted.flush()
  })

  test('and are saved atomically, leaving no temporary file', async (context) => {
    const { machine, gcc, cacheFile, registry } = machineWithGcc(context)
    await registry.byDriver(gcc)
    await registry.flush()
    assert.deepEqual(readdirSync(machine.path('state')), ['toolchains.json'])
    assert.equal((await readToolchainCache(cacheFile)).length, 1)
  })

  const SPOILT: readonly (readonly [string, (text: string) => string])[] = [
    ['cut off', (text) => text.slice(0, -10)],
    ['of another version', (text) => text.replace('"version":3', '"version":2')],
    ['with an id that is none', (text) => text.replace(/"id":"\w/, '"id":"x')],
    ['with a family that is none', (text) => text.replace('"family":"gcc"', '"family":"tcc"')],
    ['without files to check', (text) => text.replace(/"files":\[.*?\]/, '"files":[]')],
    ['with places that are none', (text) => text.replace('"absent":[', '"absent":[7')],
    ['with stamps that are none', (text) => text.replace(/"ino":"\d+"/, '"ino":7')],
    ['of something else', () => 'null'],
    ['empty', () => ''],
  ]
  for (const [name, spoil] of SPOILT) {
    test(`but not from a file ${name}`, async (context) => {
      const { gcc, cacheFile, registry, start } = machineWithGcc(context)
      const learned = await registry.byDriver(gcc)
      await registry.flush()
      const text = readFileSync(cacheFile, 'utf8')
      assert.notEqual(spoil(text), text)
      writeFileSync(cacheFile, spoil(text))
      assert.deepEqual(await readToolchainCache(cacheFile), [])
      const restarted = start()
      assert.equal((await restarted.byDriver(gcc))?.id, learned?.id, 'it is asked again')
      await restarted.flush()
    })
  }

  test('but need not: a folder that cannot be written fails nothing', async (context) => {
    const { machine, gcc } = machineWithGcc(context)
    const { processes } = machine
    const cacheFile = `${gcc}/toolchains.json`
    const registry = new ToolchainRegistry(
      { kindOf, clock: new SimClock(), log: silentLog, processes },
      { cacheFile, pathFolders: [machine.path('bin')] },
    )
    assert.ok(await registry.byDriver(gcc))
    await registry.flush()
    assert.equal(existsSync(cacheFile), false)
  })

  test('but failures are not saved, since they may be transient', async (context) => {
    const { machine, gcc, registry, start } = machineWithGcc(context)
    const other = machine.program('bin/gcc-13', { ...GCC, silentOn: '-v' })
    await registry.byDriver(gcc)
    assert.equal(await registry.byDriver(other), undefined)
    await registry.stop()
    machine.speaks('bin/gcc-13', { ...GCC, object: 'thirteen' })
    const restarted = start()
    assert.equal((await restarted.byDriver(other))?.driver, other)
    await restarted.stop()
  })

  test('and failures saved by 0.1 are dropped while its other entries are used', async (context) => {
    const { gcc, cacheFile, registry, start } = machineWithGcc(context)
    const learned = await registry.byDriver(gcc)
    await registry.flush()
    const [known] = await readToolchainCache(cacheFile)
    const failed = { ...known, path: '/usr/bin/cc', toolchain: undefined }
    writeFileSync(cacheFile, JSON.stringify({ version: 3, known: [failed, known] }))
    assert.deepEqual(await readToolchainCache(cacheFile), [known])
    assert.deepEqual(await start().byDriver(gcc), learned)
  })

  test('and the file of a later version is not overwritten', async (context) => {
    const { gcc, cacheFile, registry } = machineWithGcc(context)
    const theirs = JSON.stringify({ version: 4, compilers: 'in words that nobody here knows' })
    mkdirSync(dirname(cacheFile), { recursive: true })
    writeFileSync(cacheFile, theirs)
    assert.ok(await registry.byDriver(gcc))
    await registry.stop()
    assert.equal(readFileSync(cacheFile, 'utf8'), theirs)
  })
})

describe('a stamp changes', () => {
  const CHANGES: readonly (readonly [string, (machine: FakeMachine, path: string) => void])[] = [
    ['when it is written to', (_, path) => writeFileSync(path, '\x7fELF other')],
    [
      'when one of the same size and time takes its place',
      (machine, path) => {
        utimesSync(machine.program('bin/other', undefined, readFileSync(path, 'utf8')), 1, 1)
        renameSync(machine.path('bin/other'), path)
      },
    ],
    ['when it is gone', (_, path) => renameSync(path, `${path}.away`)],
  ]
  for (const [name, change] of CHANGES) {
    test(name, (context) => {
      const machine = new FakeMachine(context)
      const path = machine.program('bin/gcc')
      utimesSync(path, 1, 1)
      const stamp = stampFile(path)
      assert.ok(stamp !== undefined && areUnchanged([stamp]))
      change(machine, path)
      assert.equal(areUnchanged([stamp]), false)
    })
  }

  test('and a folder is none', (context) => assert.equal(stampFile(new FakeMachine(context).folder), undefined))
})

describe('a text in a file', () => {
  for (const before of [0, 10, 1024 * 1024 - 3, 2 * 1024 * 1024]) {
    test(`is found behind ${before} bytes, and no other`, async (context) => {
      const path = new FakeMachine(context).program('lib/clang', undefined, `${'x'.repeat(before)}needle, and more`)
      assert.deepEqual([await hasText(path, 'needle'), await hasText(path, 'needles')], [true, false])
    })
  }
})

describe('what is not there', () => {
  test('is known by the shortest path at which nothing is, links resolved', (context) => {
    const machine = new FakeMachine(context)
    machine.program('lib/gcc/cc1')
    machine.link('lib64', 'lib')
    assert.equal(absentPart(machine.path('lib64/gcc/deep/er/specs')), machine.path('lib/gcc/deep'))
    assert.equal(absentPart(`${machine.path('lib64/gcc')}/../specs`), machine.path('lib/specs'))
    assert.equal(absentPart(machine.path('lib64/gcc/cc1')), undefined)
  })
})

describe('the digest of a file', () => {
  /** A file as it was long ago, by a clock that says so. */
  function oldFile(context: TestContext) {
    const machine = new FakeMachine(context)
    const path = machine.program('lib/cc1', undefined, 'one')
    let now = Date.now() + 2 * TIMESTAMP_GRANULE_MS
    const files = systemSyncFiles()
    const table = new PathTable({ files, clock: { ...systemClock, wallTime: () => now } })
    const digest = async () => {
      const stamp = stampFile(path)
      assert.ok(stamp !== undefined)
      return { stamp, sha256: await digestOfFile(table, stamp) }
    }
    return { path, files, table, digest, setClock: (to: number) => (now = to) }
  }

  test('is that of its content, and another when it changes', async (context) => {
    const { path, digest } = oldFile(context)
    assert.equal((await digest()).sha256, sha256('one'))
    writeFileSync(path, 'another')
    assert.equal((await digest()).sha256, sha256('another'))
  })

  test('is cached, so the file is not read again', async (context) => {
    const { path, files, table, digest } = oldFile(context)
    const { stamp } = await digest()
    symlinkSync(path, `${path}.link`)
    const read = context.mock.method(files, 'read')
    assert.equal(await digestOfFile(table, { ...stamp, path: `${path}.link` }), sha256('one'))
    assert.equal(read.mock.callCount(), 0, 'not under another name either')
  })

  test('is made anew while the file was changed a moment ago', async (context) => {
    const { path, table, digest, setClock } = oldFile(context)
    setClock(Date.now())
    const { stamp } = await digest()
    writeFileSync(path, 'two')
    assert.equal(await digestOfFile(table, stamp), sha256('two'), 'the stamp does not tell them apart')
  })

  test('is made again when reading failed', async (context) => {
    const { path, table } = oldFile(context)
    const stamp = stampFile(path)
    assert.ok(stamp !== undefined)
    renameSync(path, `${path}.away`)
    await assert.rejects(digestOfFile(table, stamp))
    renameSync(`${path}.away`, path)
    assert.equal(await digestOfFile(table, stamp), sha256('one'))
  })

  /** Hashes a large file, to which `disturb` is applied during each of the first reads. */
  async function disturbedDigest(context: TestContext, reads: number, disturb: (path: string) => void) {
    const { path, table } = oldFile(context)
    writeFileSync(path, LARGE)
    const stamp = stampFile(path)
    assert.ok(stamp !== undefined)
    let left = reads
    const digest = table.digest.bind(table)
    context.mock.method(table, 'digest', (entry: FileEntry) => {
      const reading = digest(entry)
      const { ctimeMs } = statSync(path)
      if (left-- > 0) while (statSync(path).ctimeMs === ctimeMs) disturb(path)
      return reading
    })
    return digestOfFile(table, stamp)
  }
  const LARGE = Buffer.alloc(4 * 1024 * 1024, 'large')
  const setMode = (path: string) => chmodSync(path, 0o755)

  test('is made again at once if only the ctime changed during the read', async (context) => {
    assert.equal(await disturbedDigest(context, TOOLCHAIN_HASH_ATTEMPTS - 1, setMode), sha256(LARGE))
  })

  test('is refused if the ctime keeps changing', async (context) => {
    await assert.rejects(disturbedDigest(context, TOOLCHAIN_HASH_ATTEMPTS, setMode), /changed while it was read/)
  })

  test('is refused if the file is modified during the read', async (context) => {
    const append = (path: string) => appendFileSync(path, 'more')
    await assert.rejects(disturbedDigest(context, 1, append), /changed while it was read/)
  })
})

test('compilers are probed in the state directory, where the next node removes what a killed one left', async (context) => {
  const { machine, clock, gcc, cacheFile, start } = machineWithGcc(context)
  mkdirSync(dirname(cacheFile))
  const probing = Promise.withResolvers<string>()
  const processes: ToolchainProcesses = {
    ask: (argv, init) => {
      if (!argv.includes('probe.c')) return machine.processes.ask(argv, init)
      probing.resolve(init.cwd)
      return new Promise(() => undefined) // Killed here.
    },
  }
  void new ToolchainRegistry({ kindOf, clock, log: silentLog, processes }, { cacheFile, pathFolders: [] }).byDriver(gcc)
  const left = await probing.promise
  assert.equal(dirname(left), dirname(cacheFile))
  const next = start()
  await next.byDriver(gcc)
  await next.stop()
  assert.equal(existsSync(left), false)
})
