import assert from 'node:assert/strict'
import { basename } from 'node:path'
import type { LocalNode } from '../../../../src/cli/selftest/local-node.ts'
import type { Report } from '../../../../src/cli/selftest/report.ts'
import type { ProgramResult } from '../../../../src/cli/selftest/run-program.ts'
import { runSelftest } from '../../../../src/cli/selftest/run-selftest.ts'
import type { TestPeersComponents } from '../../../../src/cli/selftest/test-peers.ts'
import { type BuildSummary, type WorkerStatus, workerList } from '../../../../src/status/snapshot.ts'
import type { UnreachedPeer } from '../../../../src/status/unreached.ts'
import { SimClock } from '../../../sim/clock.ts'
import { announcementOf } from '../../scheduler/peers/announcements.ts'
import { STATUS } from '../node-status.ts'

export type Fault =
  /** Until so many milliseconds have passed, it does not offer the client's compiler. */
  | { readonly lacksCompilerMs: number }
  /** The same, while it fetches the compiler at a steady rate. */
  | { readonly lacksCompilerMs: number; readonly fetches: true }
  | 'wrong-objects'
  | 'hangs'
  | 'silent'
  | 'unlisted'
  | 'joins-late'
  | 'always-cached'
  | 'never-cached'
  | 'preprocessed'
  | 'unscannable'
  | 'stale-cache'
  | 'builds-for-x64'

export type FakePeer = Partial<WorkerStatus> & {
  readonly name: string
  readonly fault?: Fault
  readonly probe?: FakeProbe
}

/** The probe of a peer's clang, which starts with the first compatible compile. */
export interface FakeProbe {
  readonly ms: number
  readonly why?: string
}

export interface FakeMesh {
  readonly self?: Partial<WorkerStatus>
  readonly peers: readonly FakePeer[]
  readonly unreached?: readonly UnreachedPeer[]
  readonly mdns?: boolean
  /** What `cc -v` prints; empty if there is no compiler. */
  readonly compiler?: string
}

const GCC =
  'Target: aarch64-linux-gnu\nOFFLOAD_TARGET_NAMES=nvptx-none:amdgcn-amdhsa\ngcc version 12.2.0 (Debian 12.2.0-14)\n'
const NOTHING: BuildSummary = { compiles: 0, cached: 0, byPlace: {}, localReasons: {}, ms: 0 }
const HOUR_MS = 3_600_000

/** Runs the self-test in simulated time, among Raspberry Pis unless told otherwise. An "object" is a copy of its source. */
export async function selftestIn({
  self,
  peers,
  unreached = [],
  mdns = true,
  compiler = GCC,
}: FakeMesh): Promise<Report> {
  const clock = new SimClock()
  const files = new Map<string, Buffer>()
  const cache = new Set<string>()
  const [base] = workerList({
    self: { id: 'self', announcement: announcementOf({ upMs: HOUR_MS }), latencyMs: undefined },
    peers: [],
    coordinator: undefined,
  })
  assert(base !== undefined)
  const workers = (among: readonly FakePeer[]) => [
    { ...base, ...self },
    ...among.map(({ fault, probe, upMs = HOUR_MS, ...peer }) => ({
      ...base,
      id: peer.name,
      self: false,
      foundBy: 'mdns',
      foundInMs: 420,
      upMs: upMs + (fault === 'silent' ? 0 : clock.now()),
      fetchedPercent:
        typeof fault === 'object' && 'fetches' in fault && clock.now() < fault.lacksCompilerMs
          ? Math.floor((100 * clock.now()) / fault.lacksCompilerMs)
          : null,
      ...peer,
    })),
  ]
  let probingSince: number | undefined
  const stateOf = ({ ms, why }: FakeProbe) => {
    probingSince ??= clock.now()
    return clock.now() < probingSince + ms ? 'running' : why === undefined ? 'passed' : 'failed'
  }
  const node: LocalNode = {
    status: { ...STATUS, name: 'desk', mdns, startedAt: clock.wallTime() - HOUR_MS },
    workers: async () => workers(peers.filter(({ fault }) => fault !== 'joins-late' || files.size > 0)),
    workersPage: async () => workers(peers.filter(({ fault }) => fault !== 'unlisted')),
    search: async () => unreached,
    summary: async () => NOTHING,
    jobs: async () => [],
    probes: async () =>
      peers.flatMap(({ probe, toolchains: [{ id = '' } = {}] = [] }) => {
        if (probe === undefined) return []
        return {
          toolchain: id,
          language: 'c',
          lto: 'none',
          state: stateOf(probe),
          fault: 'peer',
          why: probe.why ?? null,
        }
      }),
  }

  const ended = (exitCode: number | null, output = ''): ProgramResult => ({ exitCode, output, ms: 20 })
  const textOf = (name: string) => files.get(name)?.toString() ?? ''
  const outputOf = (command: readonly string[]) => (command.includes('-o') ? command.at(-1) : undefined)
  const plain = (command: readonly string[]): ProgramResult => {
    const [program = '', ...args] = command
    if (program.endsWith('.exe')) {
      const text = textOf(basename(program))
      return ended(
        text.includes('{ return 42;') && text.includes('marker[]') ? 42 : 0,
        /puts\("(.*)"\)/.exec(text)?.[1],
      )
    }
    if (compiler === '') return ended(null, 'spawn cc ENOENT')
    if (args.includes('-v')) return ended(0, compiler)
    const output = outputOf(args)
    const inputs = args.filter((arg) => /\.[co]$/.test(arg) && arg !== output)
    if (inputs.some((input) => textOf(input).includes('return 0 }'))) return ended(1, "error: expected ';'")
    if (output !== undefined) files.set(output, Buffer.from(inputs.map(textOf).join('')))
    else for (const input of inputs) files.set(input.replace(/c$/, 'o'), Buffer.from(textOf(input)))
    return ended(0)
  }
  const workspace: TestPeersComponents['workspace'] = {
    directory: 'workspace',
    write: (name, text) => void files.set(name, Buffer.from(text)),
    read: (name) => files.get(name),
    plain: async (command) => plain(command),
    routed: async (commands, routing, signal) => {
      const { name, fault, arch, probe, toolchains } =
        peers.find((peer) => (peer.id ?? peer.name) === routing.peer) ?? assert.fail('no such peer')
      const [command = []] = commands
      const [source = '', output = ''] = [command.find((arg) => arg.endsWith('.c')), outputOf(command)]
      const onPeer = { ...NOTHING, byPlace: { [name]: commands.length } }
      const isQualified = routing.compatible === true && probe !== undefined && stateOf(probe) === 'passed'
      const compatible = isQualified ? toolchains?.[0]?.version : undefined
      const build = 'build'
      const jobs = [
        {
          way: fault === 'preprocessed' ? 'text' : 'tree',
          miss: fault === 'unscannable' ? null : 'first-time',
          compatible,
        },
      ]
      const stores = fault !== 'never-cached' && fault !== 'preprocessed' && fault !== 'unscannable'
      if (fault === 'hangs') await clock.sleep(HOUR_MS, signal)
      if (routing.target !== undefined) {
        const header = elfHeader(fault === 'builds-for-x64' || arch === 'x64' ? 62 : 183)
        files.set(output, Buffer.concat([header, Buffer.from(textOf(source))]))
        return { build, results: [ended(0)], jobs, summary: onPeer }
      }
      if (typeof fault === 'object' && clock.now() < fault.lacksCompilerMs && !isQualified) {
        return {
          build,
          results: commands.map(() => ended(1)),
          jobs,
          summary: { ...NOTHING, localReasons: { 'no-toolchain': commands.length } },
        }
      }
      const results = commands.map(plain)
      if (results[0]?.exitCode !== 0)
        return { build, results, jobs, summary: { ...NOTHING, localReasons: { 'remote-failed': 1 } } }
      if (fault === 'wrong-objects') files.set(output, Buffer.from('something else'))
      if (isQualified) files.set(output, Buffer.from(`${textOf(output)}// ${compatible}`))
      const key = fault === 'stale-cache' ? source : textOf(source)
      const isHit = fault === 'always-cached' || (routing.cache === 'on' && stores && cache.has(key))
      if (routing.cache === 'on') cache.add(key)
      return { build, results, jobs, summary: isHit ? { ...NOTHING, cached: commands.length } : onPeer }
    },
  }

  const init = { compiler: undefined, project: undefined, marker: 'marker-1' }
  const components = { clock, node, workspace, progress: () => undefined, checkCompiler: async () => ({}) }
  const running = runSelftest(components, init, new AbortController().signal)
  let isDone = false
  const finish = () => {
    isDone = true
  }
  running.then(finish, finish)
  assert(await clock.runUntil(() => isDone, HOUR_MS / 6), 'the self-test hangs')
  return running
}

export function elfHeader(machine: number): Buffer {
  const header = Buffer.alloc(64)
  header.write('\x7fELF\x02\x01', 'latin1')
  header.writeUInt16LE(machine, 18)
  return header
}
