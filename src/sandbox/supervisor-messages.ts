import { constants } from 'node:os'
import type { RunLimits } from './run-limits.ts'
import type { SandboxCommand, SandboxEnd } from './sandboxes.ts'

/**
 * The protocol between the node and the supervisor; mirrors messages.h. Integers are little-endian, like every platform
 * that Node supports except IBM Z, which gets no supervisor.
 */
const COMMANDS = { prepare: 1, run: 2, kill: 3, expose: 4, mask: 5, closePool: 6 } as const
const OUTCOMES = { exited: 0, signalled: 1, wallLimit: 2, failed: 3 } as const

export const SANDBOXES_MAX = 1024
const READY_TREES = 1
const READY_MASKS = 2
const READY_LANDLOCK = 4
const RUN_HEADER_BYTES = 56
const REPORT_BYTES = 64

export function encodeCommand(
  command: keyof typeof COMMANDS,
  sandbox: number,
  body: Uint8Array = new Uint8Array(),
  pool = 0,
): Buffer {
  return Buffer.concat([encodeIntegers([body.length, COMMANDS[command], sandbox, pool]), body])
}

function encodeIntegers(values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length)
  for (const [index, value] of values.entries()) bytes.writeUInt32LE(value, 4 * index)
  return bytes
}

/** What a new sandbox does with a pool: the body of COMMAND_PREPARE. */
export interface ViewCommand {
  readonly pool: number
  readonly list: readonly string[]
}

/** Encodes NUL-terminated strings. */
export function encodeStrings(strings: readonly string[]): Buffer {
  return Buffer.from(strings.length === 0 ? '' : `${strings.join('\0')}\0`)
}

export interface RunCommand extends SandboxCommand {
  /** Whether the sandbox was prepared before its compile arrived. Only then can it be outdated. */
  readonly spare: boolean
}

export function encodeRun(sandbox: number, command: RunCommand, limits: RunLimits): Buffer {
  const { cwd, argv, env, placing, spare, isObserved = false } = command
  const header = Buffer.alloc(RUN_HEADER_BYTES)
  header.writeBigUInt64LE(BigInt(limits.memoryBytes), 0)
  header.writeBigUInt64LE(BigInt(limits.fileBytes), 8)
  const { wallMs, cpuSeconds, processes, openFiles } = limits
  const flags = [placing, spare, isObserved].map(Number)
  header.set(encodeIntegers([wallMs, cpuSeconds, processes, openFiles, argv.length, env.length, ...flags]), 16)
  return encodeCommand('run', sandbox, Buffer.concat([header, encodeStrings([cwd, ...argv, ...env])]))
}

/** The largest frame body that the supervisor accepts, passed to it as an argument. */
export function frameMaxBytes({ argumentBytes }: Pick<RunLimits, 'argumentBytes'>): number {
  return RUN_HEADER_BYTES + argumentBytes
}

/** Descriptions for `enum step`: what the supervisor was doing when a system call failed. */
const STEPS = [
  'nothing',
  'this operating system has no namespaces',
  'making a user namespace',
  'making namespaces',
  'mounting a root',
  'exposing the toolchain',
  'filtering system calls',
  'starting a process',
  'making a sandbox',
  'dropping privileges',
  'reading the request',
  'entering the working directory',
  'setting limits',
  'starting the compiler',
  'waiting for work',
  'reading the list of a tree',
  'making a directory of a tree',
  'copying a file of a tree',
  'making a link of a tree',
  'checking that the sandbox is up to date',
  'restricting access to files',
  'reusing the files of earlier compiles',
] as const

/** The step reported for a sandbox that was prepared before the host changed. */
export const OUTDATED: (typeof STEPS)[number] = 'checking that the sandbox is up to date'

export interface SupervisorFailure {
  readonly step: string
  readonly errno: number
}

/** The supervisor's capabilities. */
export interface Capabilities {
  /** Whether sandboxes can place input trees. */
  readonly takesTrees: boolean
  /** Whether directories can be masked. */
  readonly canMask: boolean
  readonly restrictsFiles: boolean
}

export type SupervisorReport =
  | { readonly report: 'ready'; readonly failure: SupervisorFailure | undefined; readonly capabilities: Capabilities }
  | { readonly report: 'prepared'; readonly sandbox: number; readonly pid: number }
  | { readonly report: 'failed'; readonly sandbox: number; readonly failure: SupervisorFailure }
  | { readonly report: 'ended'; readonly sandbox: number; readonly isTimedOut: boolean; readonly end: SandboxEnd }

/** Decodes the first report in `bytes`; undefined if it is incomplete. */
export function decodeReport(
  bytes: Buffer,
): { readonly report: SupervisorReport; readonly length: number } | undefined {
  if (bytes.length < REPORT_BYTES) return undefined
  const [kind = 0, sandbox = 0, outcome = 0, value = 0, step = 0, stdoutBytes = 0, stderrBytes = 0] = Array.from(
    { length: 7 },
    (_, index) => bytes.readUInt32LE(4 * index),
  )
  const failure = outcome === OUTCOMES.failed ? { step: STEPS[step] ?? `step ${step}`, errno: value } : undefined
  if (kind === 1) {
    const has = (flag: number) => failure === undefined && (value & flag) !== 0
    const capabilities = {
      takesTrees: has(READY_TREES),
      canMask: has(READY_MASKS),
      restrictsFiles: has(READY_LANDLOCK),
    }
    return { report: { report: 'ready', failure, capabilities }, length: REPORT_BYTES }
  }
  if (failure !== undefined) return { report: { report: 'failed', sandbox, failure }, length: REPORT_BYTES }
  if (kind === 2) return { report: { report: 'prepared', sandbox, pid: value }, length: REPORT_BYTES }

  const stderrAt = REPORT_BYTES + stdoutBytes
  const length = stderrAt + stderrBytes
  if (bytes.length < length) return undefined
  const stdout = bytes.subarray(REPORT_BYTES, stderrAt)
  const stderr = bytes.subarray(stderrAt, length)
  const [wall = 0, user = 0, system = 0, maxRssBytes = 0] = Array.from({ length: 4 }, (_, index) =>
    Number(bytes.readBigUInt64LE(32 + 8 * index)),
  )
  const usage = { wallMs: wall / 1000, userMs: user / 1000, systemMs: system / 1000, maxRssBytes }
  const [exitCode, signal] = outcome === OUTCOMES.exited ? [value, undefined] : [undefined, value]
  const end = { exitCode, signal, stdout, stderr, usage }
  return { report: { report: 'ended', sandbox, isTimedOut: outcome === OUTCOMES.wallLimit, end }, length }
}

/** Formats a failure, as in `making namespaces: EPERM`. */
export function describeFailure({ step, errno }: SupervisorFailure): string {
  const name = Object.entries(constants.errno).find(([, number]) => number === errno)?.[0]
  return `${step}: ${name ?? errno}`
}
