import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { RunRequest } from '../../../../../src/action/runner.ts'
import { ByteBudget } from '../../../../../src/base/async/byte-budget.ts'
import { Slots } from '../../../../../src/base/async/slots.ts'
import { systemClock } from '../../../../../src/base/clock.ts'
import { bytesOf } from '../../../../../src/base/data/content.ts'
import { sha256 } from '../../../../../src/base/data/digest.ts'
import { INPUTS_HELD_MAX_BYTES, SOURCE_IN_REQUEST_MAX_BYTES } from '../../../../../src/base/limits/limits.ts'
import { silentLog } from '../../../../../src/base/log.ts'
import { createRemoteCompile } from '../../../../../src/execution/remote/remote-compile.ts'
import type { ProjectShipment } from '../../../../../src/execution/remote/shipment.ts'
import { decodeCompileReply } from '../../../../../src/protocols/compile.ts'
import { compress } from '../../../../../src/protocols/compression.ts'
import type { PeerId } from '../../../../../src/protocols/mesh.ts'
import { encodeProgramRequest, PROGRAM_PROTOCOL, type ProgramRequest } from '../../../../../src/protocols/program.ts'
import { RecentClients } from '../../../../../src/scheduler/peers/recent-clients.ts'
import { programRequests } from '../../../../../src/tools/cc/worker/program-requests.ts'
import { LentSlots } from '../../../../../src/worker/lent-slots.ts'
import { Worker } from '../../../../../src/worker/worker.ts'
import { MemoryStore } from '../../../cache/memory-store.ts'
import { sessionPair } from '../../../status/session-pair.ts'
import { compiled, GCC } from '../../../worker/worker-rig.ts'

const SOURCE = Buffer.from('int main(void) { return 0; }\n')
const SIGNAL = new AbortController().signal
const COMMAND = { args: ['hello.c', '-o', 'hello'], cwd: '/home/ada', env: [], outputs: ['hello'] }

/** A worker for amd64 Linux, and a client that reaches it without a network. */
function bench() {
  const runs: RunRequest[] = []
  const inputs = new ByteBudget(INPUTS_HELD_MAX_BYTES)
  const { blobs } = new MemoryStore()
  const received: number[] = []
  const programs = programRequests({
    runner: async () => ({
      run: async (request) => {
        runs.push(request)
        return compiled({ outputs: [{ path: 'hello', bytes: Buffer.from('PROGRAM') }] })
      },
    }),
    compilers: { find: async ({ name }) => (name === 'amd64' ? GCC : undefined) },
    blobs: {
      read: blobs.read,
      write: (digest, bytes) => blobs.write(digest, bytes).finally(() => received.push(bytes.length)),
    },
    inputs,
  })
  const slots = new LentSlots({ slots: new Slots(2), own: new Slots(2) }, { cores: 2 })
  const clients = new RecentClients({ clock: systemClock })
  const worker = new Worker(
    { clock: systemClock, log: silentLog, mesh: { handle: () => undefined }, slots, clients, inputs },
    [programs],
  )
  const { toA, toB } = sessionPair('client' as PeerId, 'worker' as PeerId)
  worker.serve(PROGRAM_PROTOCOL, toA).catch((error: Error) => toA.abort(error))
  const send = createRemoteCompile({ clock: systemClock, sessions: { use: async (_p, _q, work) => work(toB, toB) } })
  const build = (files: ProjectShipment['files']) =>
    send(
      'worker' as PeerId,
      { ...COMMAND, toolchain: GCC.id },
      { kind: 'project', target: 'amd64', tool: 'cc', folders: [], files },
      SIGNAL,
    )
  /** Sends a request with its files, with any changes. Resolves to the first frame of the reply. */
  const ask = async (changes: Partial<ProgramRequest> = {}) => {
    const packed = await compress(SOURCE)
    const files = [{ path: 'hello.c', bytes: SOURCE.length }]
    const request = {
      ...COMMAND,
      target: 'amd64',
      tool: 'cc',
      folders: [],
      files,
      sentBytes: packed.length,
      ...changes,
    }
    await toB.write(encodeProgramRequest(request), SIGNAL)
    if (request.sentBytes > 0) await toB.write(packed, SIGNAL)
    return decodeCompileReply((await toB.read(1e6, SIGNAL)) ?? new Uint8Array())
  }
  const placed = () => runs.at(-1)?.files.map(({ path, bytes }) => ({ path, bytes: Buffer.from(bytes) }))
  return { ask, build, runs, placed, received }
}

test('a program is built from the files that were sent, with the worker’s own compiler', async () => {
  const { build, runs, placed } = bench()
  const files = [{ path: 'hello.c', bytes: SOURCE }]
  const result = await build(files)
  assert.equal(Buffer.from(bytesOf(result.outputs.get('hello')) ?? '').toString(), 'PROGRAM')
  assert.deepEqual([runs[0]?.compiler, placed()], [GCC.driver, files])
})

const HEADER = { path: 'large.h', bytes: Buffer.alloc(SOURCE_IN_REQUEST_MAX_BYTES, '// header\n') }

test('a file that the worker has is not sent again', async () => {
  const { build, placed, received } = bench()
  await build([{ path: 'hello.c', bytes: SOURCE }, HEADER])
  const edited = [{ path: 'hello.c', bytes: Buffer.from('int main;\n') }, HEADER]
  await build(edited)
  assert.deepEqual([placed(), received], [edited, [SOURCE.length, HEADER.bytes.length, 'int main;\n'.length]])
})

test('a forbidden request is refused, and the session goes on', async () => {
  const { ask, build, runs } = bench()
  await build([{ path: 'hello.c', bytes: SOURCE }, HEADER])
  const refused: readonly (readonly [Partial<ProgramRequest>, string])[] = [
    [{ target: 'arm64' }, 'toolchain-missing'],
    [{ args: ['hello.c', '-fplugin=./evil.so', '-o', 'hello'] }, 'arguments-refused'],
    [{ args: ['hello.c', '-Wl,-plugin,evil.so', '-o', 'hello'] }, 'arguments-refused'],
    [{ args: ['@more'] }, 'arguments-refused'],
    [{ args: ['hello.c', '-o', '/home/bob/.profile'] }, 'arguments-refused'],
    [{ args: ['hello.c', '-MMD', '-MF', '/home/bob/x', '-o', 'hello'] }, 'arguments-refused'],
    [{ env: ['LD_PRELOAD=evil.so'] }, 'arguments-refused'],
    [{ files: [{ path: 'hello.c', bytes: SOURCE.length + 1 }] }, 'malformed'],
    [{ sentBytes: 0 }, 'malformed'],
    [{ sentBytes: 0, files: [{ path: 'hello.c', bytes: 1, digest: sha256(HEADER.bytes) }] }, 'malformed'],
  ]
  for (const [changes, code] of refused) {
    assert.deepEqual(await ask(changes), { status: 'refused', code }, JSON.stringify(changes))
  }
  assert.equal(runs.length, 1)
  assert.equal((await ask()).status, 'done')
})
