import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sha256 } from '../../../src/base/data/digest.ts'
import { FROM_LAUNCHER, TO_LAUNCHER } from '../../../src/protocols/launcher-messages.ts'
import { SimRandom } from '../../sim/random.ts'
import { announcementOf } from '../../unit/scheduler/peers/announcements.ts'
import { LAST_RELEASE, releasedMissing } from './released-program.ts'
import { releasedSources } from './released-sources.ts'

const COMMIT = LAST_RELEASE.commit
const SEED = 20_261_231
const DAMAGED_FRAMES = 1_000

const digest = sha256('a')
const bytes = Uint8Array.of(1, 2, 3)
const toolchain = { id: digest, version: 'gcc 12', target: 'x86_64-linux-gnu' }
const command = { toolchain: digest, args: ['-c', 'a.c'], cwd: '/a', env: ['A=1'], outputs: ['a.o'] }
const tree = {
  kind: 'tree',
  compiler: '/a/bin/cc',
  restart: false,
  defined: [
    { kind: 'file', file: { path: '/a/a.c', digest, bytes: 3, mtimeSeconds: -1 } },
    { kind: 'link', link: { path: '/a/b', target: '..' } },
    { kind: 'folder', path: '/' },
    { kind: 'absent', path: '/a/c' },
  ],
  used: [0, 200],
}
const done = {
  status: 'done',
  stdout: bytes,
  stderr: bytes,
  usage: { wallMs: 1.5, userMs: 1, systemMs: 0, maxRssBytes: 5 },
  queuedMs: 0,
  cached: false,
  kept: true,
}
const result = { stdout: bytes, stderr: bytes, producer: 'p', costMs: 1.4, createdAt: 7 }
const hello = {
  type: 'hello',
  version: 3,
  stderrIsTerminal: true,
  announcesPlace: false,
  umask: 18,
  fileView: 'v',
  cwd: '/a',
  tool: 'cc',
  compiler: '/bin/cc',
  args: ['-c', 'ä.c'],
  env: [],
}
const usage = { userMicros: 1, systemMicros: 2, maxRssKib: 3 }

/** Samples of each message, by the file with its codec and by what follows `encode` and `decode` in the functions' names. */
const MESSAGES: Readonly<Record<string, Readonly<Record<string, readonly unknown[]>>>> = {
  'protocols/announcement-codec.ts': {
    Announcement: [
      announcementOf(),
      {
        ...announcementOf({ name: 'a\nb', slots: 5_000, upMs: 1.5, unavailable: undefined }),
        toolchains: [
          { ...toolchain, compilesPartitions: false, llvmMajor: undefined },
          { ...toolchain, compilesPartitions: true, llvmMajor: 0 },
          { ...toolchain, target: '' },
        ],
        tools: { 'clang-tidy': [digest], rustc: [] },
        withdrawn: [{ ...toolchain, reason: 'broken' }],
        shipsToolchains: [{ id: digest, driver: '/opt/cc', programs: ['lto1'] }],
      },
    ],
  },
  'protocols/compile-codec.ts': {
    CompileRequest: [
      { ...command, input: { kind: 'text', path: 'a.i', bytes: 9, sentBytes: 5 }, format: undefined, root: undefined },
      { ...command, input: { ...tree, source: undefined }, calledAs: 'bin/cc', tool: 'rustc', earlyOutput: '/a/m' },
      {
        ...command,
        input: { ...tree, source: bytes, driver: '/bin/gcc' },
        ...{ cache: 'find', format: { args: ['-x'], env: [] }, ahead: true, queues: true, root: '/a' },
        ...{ sdk: { folder: '/sdk', settings: digest }, lto1: digest, decision: digest },
      },
    ],
    CompileReply: [
      { ...done, exitCode: 0, signal: undefined, outputs: [{ path: 'a.o', bytes: 3, sentBytes: 0, content: bytes }] },
      { ...done, exitCode: undefined, signal: 9, outputs: [], sandboxMs: 2.5, producer: { id: 'i', name: 'n' } },
      { status: 'refused', code: 'busy' },
      { status: 'refused', code: 'inexact' },
      { status: 'lacking', files: [3, 200] },
      { status: 'early', bytes: 9, sentBytes: 5 },
    ],
  },
  'protocols/cache-codec.ts': {
    CacheRequest: [
      { ask: 'find', key: digest, claim: true },
      { ask: 'store', key: digest, result: bytes },
      { ask: 'relay', key: digest, result: bytes, to: ['a'] },
      { ask: 'end', key: digest },
    ],
    CacheReply: [
      { status: 'known', result: bytes, sentBytes: 7 },
      { status: 'unknown', claimed: true },
      { status: 'kept' },
    ],
    OutputsHeader: [9],
  },
  'protocols/program.ts': {
    ProgramRequest: [
      {
        ...{ target: 'arm64', tool: 'g++', args: ['a.c'], cwd: '/a', env: [], folders: ['b'], outputs: ['a'] },
        files: [
          { path: 'a.c', bytes: 9, digest },
          { path: 'a.h', bytes: 1 },
        ],
        sentBytes: 5,
      },
    ],
  },
  'protocols/peer-exchange.ts': {
    PeersRequest: [{ port: 9000, count: 5, known: ['abcdefgh'] }],
    PeersReply: [[{ id: 'a1', addresses: ['/ip4/10.0.0.1/tcp/9000'] }]],
  },
  'cache/action-result-codec.ts': {
    ActionResult: [
      { ...result, outputs: [{ path: 'a.o', digest, bytes: 3 }], signature: undefined, origin: undefined },
      {
        ...result,
        outputs: [{ path: 'a', digest, bytes: 3, isExecutable: false }],
        signature: bytes,
        origin: { id: 'i', name: 'n', epoch: 7, replaces: true, signature: bytes },
      },
    ],
  },
  'protocols/launcher-codec.ts': {
    FromLauncher: [
      { ...hello, calledAs: 'bin/cc', jobserverIsClosed: true, streamsAreSeparate: true },
      { type: 'build', hasScreen: true, hello: { ...hello, stdoutIsTerminal: true } },
      { type: 'query', name: 'a', json: '{}' },
      { type: 'exited', run: 1, exitCode: 3, signal: undefined, ...usage },
      { type: 'exited', run: 1, exitCode: undefined, signal: 9, ...usage },
      { type: 'output', run: 1, stream: 'stderr', bytes },
      { type: 'failed', operation: 'commit', errno: 2 },
      { type: 'gave-up' },
    ],
    ToLauncher: [
      { type: 'run', run: 1, stdout: 'send', stderr: 'discard', argv: ['a'], env: ['B'] },
      { type: 'write', path: 'a', mode: 0o666, size: 3 },
      { type: 'copy', path: '/a', crc32: 5 },
      { type: 'compare', run: 2, pathStates: ['a'] },
      { type: 'print', stream: 'stdout', bytes },
      { type: 'show', text: 'ä' },
      { type: 'flush', fallback: ['a'] },
      { type: 'exit', code: 1 },
    ],
  },
}

/** A launcher's frame is decoded without the length that it begins with. */
const LENGTH_BYTES = 4
/** A frame that begins with this byte is a message that the release did not have, and not a damaged one. */
const ADDED_TYPES: Record<string, number> = { FromLauncher: FROM_LAUNCHER.stats[0], ToLauncher: TO_LAUNCHER.stat[0] }

test('each message has the bytes that the last release gives it, and no damaged one is accepted that it refuses', {
  skip: releasedMissing(COMMIT),
}, async (t) => {
  const loadReleased = await releasedSources(t, COMMIT)
  const random = new SimRandom(SEED)
  for (const [file, messages] of Object.entries(MESSAGES)) {
    const [released, present] = [await loadReleased(file), await import(`../../../src/${file}`)]
    for (const [name, samples] of Object.entries(messages)) {
      const read = (codec: typeof present, frame: Uint8Array) => outcomeOf(() => codec[`decode${name}`](frame))
      for (const sample of samples) {
        const whole = Buffer.from(present[`encode${name}`](sample))
        assert.deepEqual(whole, Buffer.from(released[`encode${name}`](sample)), `${name} ${JSON.stringify(sample)}`)
        const frame = whole.subarray(name.endsWith('Launcher') ? LENGTH_BYTES : 0)
        assert.notEqual(read(present, frame), 'refused', name)
        for (let round = 0; round < DAMAGED_FRAMES; round++) {
          const damaged = Buffer.from(frame)
          if (round > 0) damaged[random.integer(0, damaged.length - 1)] = random.integer(0, 255)
          if (ADDED_TYPES[name] === damaged[0]) continue
          const ours = read(present, damaged)
          if (ours !== 'refused') assert.deepEqual(ours, read(released, damaged), `${name} ${damaged.toString('hex')}`)
        }
      }
    }
  }
})

/** What was decoded, without the fields that are unset or false. */
function outcomeOf(decode: () => unknown): unknown {
  try {
    const plain = (_: string, value: unknown) => (value === false ? undefined : value)
    return JSON.parse(JSON.stringify(decode() ?? 'refused', plain))
  } catch (error) {
    assert.ok(error instanceof Error && 'reason' in error, `threw ${error}`)
    return 'refused'
  }
}
