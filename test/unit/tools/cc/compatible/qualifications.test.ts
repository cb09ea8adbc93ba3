import assert from 'node:assert/strict'
import { resolve } from 'node:path'
import { suite, test } from 'node:test'
import { decode, encode } from 'cborg'
import { sha256 } from '../../../../../src/base/data/digest.ts'
import { COMPATIBLE_VERDICTS_MAX } from '../../../../../src/base/limits/limits.ts'
import { silentLog } from '../../../../../src/base/log.ts'
import type { AnnouncedToolchain } from '../../../../../src/protocols/announcement.ts'
import type { PeerId } from '../../../../../src/protocols/mesh.ts'
import type { ToolchainId } from '../../../../../src/toolchain/toolchain.ts'
import type { CompileNeeds } from '../../../../../src/tools/cc/compatible/options.ts'
import {
  type CompilerUse,
  PROBE_AWAITED_MS,
  PROBES_AT_ONCE,
  Qualifications,
} from '../../../../../src/tools/cc/compatible/qualifications.ts'
import type { CompatibleClient, Probe, ProbeFailure } from '../../../../../src/tools/cc/compatible/run-probe.ts'
import { earlyProbes } from '../../../../../src/tools/cc/compatible/start-qualification.ts'
import { llvmMajorOf } from '../../../../../src/tools/cc/toolchain/llvm-version.ts'
import { SimClock } from '../../../../sim/clock.ts'
import { announcementOf } from '../../../scheduler/peers/announcements.ts'

const C: CompileNeeds = { language: 'c', lto: 'none' }
const WRONG: ProbeFailure = { fault: 'peer', why: 'fails its check of varargs' }
const [PROBE_MS, MINUTE_MS, DAY_MS] = [500, 60_000, 86_400_000]

/** As a node announces it. Versions that end in 0.0 are Apple's. */
function compiler(version: string): AnnouncedToolchain {
  const versionScheme = version.endsWith('.0.0') ? 'apple' : 'llvm'
  const llvmMajor = version.includes('equivalent') ? 0 : (llvmMajorOf({ version, versionScheme }) ?? 0)
  const id = sha256(version) as ToolchainId
  return { id, version, target: 'aarch64-linux-gnu', ...(version.startsWith('clang') && { llvmMajor }) }
}

/** Its version of LLVM is 19. */
const CLIENT: CompatibleClient = {
  toolchain: { ...compiler('clang 17.0.0'), versionScheme: 'apple', family: 'clang', driver: '/usr/bin/clang' },
  compiler: '/usr/bin/cc',
  targetArgs: [],
  cwd: '/project',
  env: new Map([['HG_BUILD', 'first']]),
}

/** A client whose peers have the given compilers, and whose probes end as `outcome` says. */
function mesh(compilers: Record<string, readonly string[]>, outcome?: (probe: Probe) => ProbeFailure | undefined) {
  const clock = new SimClock()
  const disk: { bytes?: Uint8Array } = {}
  const probes: Probe[] = []
  const start = () =>
    new Qualifications({
      clock,
      log: silentLog,
      file: { read: () => disk.bytes, write: async (bytes) => void Object.assign(disk, { bytes }) },
      peers: {
        schedulable: () =>
          Object.entries(compilers).map(([id, versions]) => ({
            id: id as PeerId,
            announcement: announcementOf({ toolchains: versions.map(compiler) }),
          })),
      },
      runProbe: async (probe, signal) => {
        probes.push(probe)
        await clock.sleep(probe.peer === 'silent' ? DAY_MS : PROBE_MS, signal)
        return outcome?.(probe)
      },
    })
  let node = start()
  const ask = (needs = C, client = CLIENT) => node.qualified(client, needs).map(({ version }) => version)
  return {
    clock,
    disk,
    probes,
    ask,
    /** The number of qualified compilers that a waiting call gets, and how long it waits. */
    wait: async () => {
      const since = clock.now()
      const answer = node.whenQualified(CLIENT, C).then(({ length }) => [length, clock.now() - since])
      await clock.run(2 * MINUTE_MS)
      return answer
    },
    /** Lets a minute pass between builds. */
    idle: async (defaults: readonly CompilerUse[] = [], mayProbe = () => true) => {
      const components = { clock, log: silentLog, qualifications: node, defaultUses: async () => defaults, mayProbe }
      await Promise.all([earlyProbes(components)(), clock.run(MINUTE_MS)])
    },
    states: (build?: string) => node.states(build)?.map(({ state }) => state),
    /** Asks, and asks again when the probes have ended. */
    settle: async (needs = C, client = CLIENT) => {
      ask(needs, client)
      await clock.run(PROBE_MS + 1)
      return ask(needs, client)
    },
    restart: async (meanwhile?: () => void) => {
      await node.stop()
      meanwhile?.()
      node = start()
    },
  }
}

suite('the qualification of compatible compilers', () => {
  test('probes only when a compile asks, once per compiler, and answers at once', async () => {
    const { clock, probes, ask, settle, states } = mesh({
      pi: ['gcc 14.2.0', 'clang 19.1.7'],
      nas: ['clang 19.1.7'],
      mac: ['clang 17.0.0', 'clang 21.1.0'],
    })
    await clock.run(MINUTE_MS)
    assert.equal(probes.length, 0)
    assert.deepEqual([ask(), states('first'), states('other')], [[], ['running'], undefined])
    assert.deepEqual(await settle(), ['clang 19.1.7'])
    assert.equal(probes.length, 1)
  })

  test('C, C++ and each kind of bitcode qualify separately, and bitcode needs the native probe, too', async () => {
    const { settle } = mesh({ pi: ['clang 19.1.7'] }, ({ language, lto }) =>
      lto === 'thin' || (language === 'c++' && lto === 'none') ? WRONG : undefined,
    )
    const counts: number[] = []
    for (const language of ['c', 'c++'] as const)
      for (const lto of ['full', 'thin', 'none'] as const) counts.push((await settle({ language, lto })).length)
    assert.deepEqual(counts, [1, 0, 1, 0, 0, 0])
  })

  test('a verdict holds for one client compiler and one target', async () => {
    const { ask, settle } = mesh({ pi: ['clang 19.1.7'] })
    await settle()
    const others: readonly Partial<CompatibleClient>[] = [
      { targetArgs: ['-arch', 'x86_64'] },
      { env: new Map([['SDKROOT', '/iPhoneOS.sdk']]) },
      { toolchain: { ...CLIENT.toolchain, id: sha256('another build') as ToolchainId } },
    ]
    for (const other of others) assert.deepEqual(ask(C, { ...CLIENT, ...other }), [])
    assert.deepEqual(ask(C, { ...CLIENT, cwd: '/elsewhere', env: new Map() }), ['clang 19.1.7'])
  })

  test('a probe gets absolute paths, and none of the build’s other variables', () => {
    const { ask, probes } = mesh({ pi: ['clang 19.1.7'] })
    const env = new Map(Object.entries({ PATH: '/bin', TOKEN: 'secret', LD_PRELOAD: 'x.so' }))
    ask(C, { ...CLIENT, targetArgs: ['-isysroot', 'sdk', '--sysroot=../root'], env })
    const { targetArgs, env: given } = probes[0]?.client ?? assert.fail()
    assert.deepEqual(targetArgs, ['-isysroot', resolve('/project/sdk'), `--sysroot=${resolve('/root')}`])
    assert.deepEqual([...given.keys()], ['PATH'])
  })

  test('only the client’s major version of LLVM is probed, whatever else a peer has', async () => {
    const { probes, settle } = mesh({
      pc: ['clang 22.1.0', 'clang 17.0.6', 'clang 19.1.0', 'clang 14.0.6'],
      pi: ['clang 18.1.8', 'clang 20.1.8'],
      mac: ['clang 16.0.0', 'clang 19.0.0'],
    })
    assert.deepEqual([await settle(), await settle(), probes.length], [['clang 19.1.0'], ['clang 19.1.0'], 1])
  })

  test('Apple’s version is translated on both sides', async () => {
    const { settle } = mesh({ mac: ['clang 17.0.0'], old: ['clang 16.0.0'] })
    const upstream = (version: string) =>
      ({ ...CLIENT, toolchain: { ...CLIENT.toolchain, ...compiler(version), versionScheme: 'llvm' } }) as const
    assert.deepEqual(await settle(C, upstream('clang 19.1.7')), ['clang 17.0.0'])
    assert.deepEqual(await settle(C, upstream('clang 17.0.6')), ['clang 16.0.0'])
  })

  test('nothing is probed for a version of Apple’s that is not known', async () => {
    const { probes, settle } = mesh({ pi: ['clang 99.1.0'], mac: ['clang 98.0.0'] })
    const client = { ...CLIENT, toolchain: { ...CLIENT.toolchain, ...compiler('clang 99.0.0') } }
    assert.deepEqual([await settle(C, client), probes], [[], []])
  })

  test('a peer’s equivalent of another machine’s compiler is not probed', async () => {
    const { settle } = mesh({ pc: ['clang 19.1.7 equivalent', 'clang 19.1.7'] })
    assert.deepEqual(await settle(), ['clang 19.1.7'])
  })

  test('a peer’s second build of the version is probed when the first has failed or is refused', async () => {
    for (const fail of [() => WRONG, () => assert.fail('the peer refused')]) {
      const { settle } = mesh({ pc: ['clang 19.1.0', 'clang 19.1.7'] }, ({ theirs }) =>
        theirs.version === 'clang 19.1.0' ? fail() : undefined,
      )
      assert.deepEqual([await settle(), await settle()], [[], ['clang 19.1.7']])
    }
  })

  test('a failure is retried after growing pauses, also across a restart', async () => {
    const { clock, probes, settle, restart } = mesh({ pi: ['clang 19.1.7'] }, () => WRONG)
    const counts: number[] = []
    for (const pauseMs of [0, MINUTE_MS / 2, MINUTE_MS, 2 * MINUTE_MS, 3 * MINUTE_MS]) {
      await clock.run(pauseMs)
      await restart()
      await settle()
      counts.push(probes.length)
    }
    assert.deepEqual(counts, [1, 1, 2, 2, 3])
  })

  test('a peer that does not answer leaves no verdict, and another with its compiler is asked', async () => {
    const { settle, states } = mesh({ old: ['clang 19.1.7'], pi: ['clang 19.1.7'] }, ({ peer }) => {
      if (peer === 'old') throw new Error('the peer refused')
      return undefined
    })
    assert.deepEqual([await settle(), await settle(), states()], [[], ['clang 19.1.7'], ['passed']])
  })

  test('a compiler stays qualified after a restart without its peer, and until a later probe fails', async () => {
    const compilers = { pi: ['clang 19.1.7'] }
    let failure: ProbeFailure | undefined
    const { clock, ask, settle, restart } = mesh(compilers, () => failure)
    await settle()
    await restart(() => compilers.pi.pop())
    assert.deepEqual(ask(), ['clang 19.1.7'])
    compilers.pi.push('clang 19.1.7')
    failure = WRONG
    await clock.run(8 * DAY_MS)
    assert.deepEqual([ask(), await settle()], [['clang 19.1.7'], []])
  })

  test('a damaged file, or one of another format, qualifies nothing', async () => {
    const { disk, ask, settle, restart } = mesh({ pi: ['clang 19.1.7'] })
    const changes = [
      (bytes: Uint8Array) => bytes.slice(0, -3),
      (bytes: Uint8Array) => encode({ ...decode(bytes), format: 99 }),
      // Version 0.3 qualified other versions of LLVM.
      (bytes: Uint8Array) => encode({ ...decode(bytes), format: 1 }),
    ]
    for (const change of changes) {
      assert.deepEqual(await settle(), ['clang 19.1.7'])
      await restart(() => Object.assign(disk, { bytes: change(disk.bytes ?? assert.fail()) }))
      assert.deepEqual(ask(), [])
    }
  })

  test('running probes and stored verdicts are bounded', async () => {
    const names = Array.from({ length: COMPATIBLE_VERDICTS_MAX + 8 }, (_, index) => `clang 19.1.${index}`)
    const { probes, ask, settle, restart, states } = mesh(Object.fromEntries(names.map((name) => [name, [name]])))
    ask()
    assert.equal(probes.length, PROBES_AT_ONCE)
    while (probes.length <= names.length) await settle()
    await restart()
    assert.equal(states()?.length, COMPATIBLE_VERDICTS_MAX)
  })
})

suite('probes between builds', () => {
  const DEFAULTS = (['c', 'c++'] as const).map((language) => ({ client: CLIENT, language }))

  test('qualify the default compilers before the first compile, plain C first', async () => {
    const { probes, ask, idle } = mesh({ pi: ['clang 19.1.7'] })
    await idle(DEFAULTS)
    const order = probes.map(({ language, lto }) => `${language} ${lto}`)
    assert.deepEqual(order, ['c none', 'c++ none', 'c full', 'c++ full', 'c thin', 'c++ thin'])
    assert.deepEqual(ask({ language: 'c++', lto: 'thin' }), ['clang 19.1.7'])
  })

  test('do not run unless the user has opted in and sending is allowed', async () => {
    const { probes, idle } = mesh({ pi: ['clang 19.1.7'] })
    await idle()
    await idle(DEFAULTS, () => false)
    assert.deepEqual(probes, [])
  })

  test('cover peers that appear within a day of a build that opted in', async () => {
    const peers: Record<string, readonly string[]> = {}
    const { clock, probes, ask, idle } = mesh(peers)
    ask()
    peers['pi'] = ['clang 19.1.7']
    await idle()
    await clock.run(DAY_MS)
    peers['pc'] = ['clang 19.1.0']
    await idle()
    assert.deepEqual(
      probes.map(({ peer }) => peer),
      ['pi', 'pi', 'pi'],
    )
  })

  test('that fail are not repeated or reported, and do not keep a compile from probing', async () => {
    const { probes, idle, settle, states } = mesh({ pi: ['clang 19.1.7'] }, () => WRONG)
    await idle(DEFAULTS)
    await idle(DEFAULTS)
    assert.deepEqual([probes.length, states()], [2, []])
    await settle()
    assert.deepEqual(states(), ['failed'])
  })
})

test('a single call waits for the first probe to pass, but only once for a peer that fails or is silent', async () => {
  assert.deepEqual(await mesh({ silent: ['clang 19.1.0'], pi: ['clang 19.1.7'] }).wait(), [1, PROBE_MS])
  assert.deepEqual(await mesh({}).wait(), [0, 0])
  for (const [peer, ms] of [
    ['pi', PROBE_MS],
    ['silent', PROBE_AWAITED_MS],
  ] as const) {
    const { wait } = mesh({ [peer]: ['clang 19.1.7'] }, () => WRONG)
    assert.deepEqual(await wait(), [0, ms])
    assert.deepEqual(await wait(), [0, 0])
  }
})
