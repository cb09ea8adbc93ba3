import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { preprocessedFiles } from '../../../action/line-markers.ts'
import { withDeadline } from '../../../base/async/deadline.ts'
import { bytesOf } from '../../../base/data/content.ts'
import type { Privacy } from '../../../execution/privacy/privacy.ts'
import { textShipment } from '../../../execution/remote/shipment.ts'
import type { AnnouncedToolchain } from '../../../protocols/announcement.ts'
import type { PeerId } from '../../../protocols/mesh.ts'
import { inScratchFolder } from '../../../toolchain/scratch-folder.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { Answer } from '../../../toolchain/toolchain-process.ts'
import type { ClientHost } from '../../host.ts'
import type { FileReader } from '../calls/local-files.ts'
import { parseInvocation } from '../calls/parse-invocation.ts'
import { preprocessArgs, workerCommand } from './commands.ts'
import { compatibleText } from './compatible-text.ts'
import type { DriverQueries } from './driver-defaults.ts'
import type { CompileNeeds } from './options.ts'
import { C_PROBE, CXX_PROBE, PEER_HALF, PROBE_PASSED } from './probe-sources.ts'

/** The client's compiler, as a build uses it. */
export interface CompatibleClient {
  readonly toolchain: Toolchain
  /** The path by which it was invoked. */
  readonly compiler: string
  /** The call's options that select the target and its libraries. */
  readonly targetArgs: readonly string[]
  readonly cwd: string
  readonly env: ReadonlyMap<string, string>
}

/** One test of one peer's compiler. */
export interface Probe extends CompileNeeds {
  readonly client: CompatibleClient
  readonly peer: PeerId
  readonly theirs: AnnouncedToolchain
  /** The major version of LLVM that both compilers have. */
  readonly llvmMajor: number
}

/** `why` continues "the test program …". With the fault `client`, it fails even without the peer. */
export interface ProbeFailure {
  readonly fault: 'client' | 'peer'
  readonly why: string
}

/** Resolves to undefined if the probe passed. Rejects if the peer did not answer, or a step ran out of time. */
export type RunProbe = (probe: Probe, signal: AbortSignal) => Promise<ProbeFailure | undefined>

export interface ProbeRunnerComponents extends Pick<ClientHost, 'clock' | 'processes' | 'compileOn'> {
  readonly files: FileReader
  readonly driverQueries: DriverQueries
  readonly privacy: Pick<Privacy, 'marksFiles'>
  /** Where scratch directories are made. */
  readonly scratchParent: string
}

/** A step takes under a second, but competes with a build, and macOS scans a new program before its first run. */
const LOCAL_STEP_MAX_MS = 60_000
/** Includes the wait for a slot of a slow peer. */
const PEER_MAX_MS = 180_000

const LANGUAGES = {
  c: { file: 'probe.c', text: C_PROBE, compileArgs: ['-x', 'c'], linkArgs: [] },
  // Before version 17, Apple's clang defaults to C++98.
  'c++': { file: 'probe.cpp', text: CXX_PROBE, compileArgs: ['-std=gnu++14'], linkArgs: ['--driver-mode=g++'] },
} as const
const LTO_ARGS = { none: [], full: ['-flto=full'], thin: ['-flto=thin'] } as const

/** Has a peer compile one half of a test program, links that with the client's half, and runs the program. */
export function probeRunner(components: ProbeRunnerComponents): RunProbe {
  return (probe, signal) => inScratchFolder(components.scratchParent, (cwd) => runIn(cwd, components, probe, signal))
}

async function runIn(
  cwd: string,
  components: ProbeRunnerComponents,
  probe: Probe,
  signal: AbortSignal,
): Promise<ProbeFailure | undefined> {
  const { clock, processes, files, driverQueries, privacy, compileOn } = components
  const { client, peer, theirs, llvmMajor } = probe
  const { toolchain, compiler, env } = client
  const { file, text, compileArgs, linkArgs } = LANGUAGES[probe.language]
  const commonArgs = [...client.targetArgs, ...LTO_ARGS[probe.lto], '-O2']
  const argsFor = (name: string, ...more: string[]) => [...commonArgs, ...compileArgs, ...more, '-c', file, '-o', name]

  /** Undefined if the program could not start, or crashed. */
  async function run(...argv: readonly string[]): Promise<Answer | undefined> {
    const variables = { ...Object.fromEntries(env), LC_ALL: 'C', TMPDIR: cwd, TMP: cwd }
    const since = clock.now()
    const answer = await processes.ask(argv, { cwd, env: variables, withinMs: LOCAL_STEP_MAX_MS })
    signal.throwIfAborted()
    if (answer === undefined && clock.now() - since >= LOCAL_STEP_MAX_MS) throw new Error('a step ran out of time')
    return answer
  }

  /** Takes the path of a build's compile, and writes the peer's object. */
  async function compileOnPeer(object: string): Promise<ProbeFailure | undefined> {
    const call = { family: toolchain.family, toolchain, tool: compiler, cwd, env }
    const invocation = parseInvocation({ ...call, args: argsFor(object, PEER_HALF) }, files)
    if (invocation.kind !== 'compile') return UNSERVED
    const defaults = await driverQueries.defaults({ toolchain, compiler, invocation, cwd, env })
    if (defaults === undefined) return UNSERVED

    const expanded = await run(compiler, ...preprocessArgs(invocation), '-o', 'expanded')
    const bytes = expanded?.exitCode === 0 ? await readFile(join(cwd, 'expanded')) : undefined
    const sent = bytes && compatibleText(bytes, defaults.triple)
    if (sent?.kind !== 'text' || privacy.marksFiles(cwd, preprocessedFiles(sent.bytes)))
      return { fault: 'client', why: 'includes system headers that cannot be sent' }

    const { inputPath, ...command } = workerCommand(invocation, defaults, llvmMajor, cwd)
    const shipment = await textShipment(inputPath, sent.bytes)
    const { exitCode, stderr, outputs } = await withDeadline(clock, PEER_MAX_MS, signal, (deadline) =>
      compileOn(peer, { toolchain: theirs.id, ...command }, shipment, deadline),
    )
    const made = exitCode === 0 ? bytesOf(outputs.get(command.outputs[0])) : undefined
    if (made === undefined)
      return { fault: 'peer', why: `does not compile: ${firstError(Buffer.from(stderr).toString())}` }
    await writeFile(join(cwd, object), made)
    return undefined
  }

  /** Returns what went wrong, if anything did. */
  async function linkAndRun(object: string): Promise<string | undefined> {
    const program = join(cwd, `${object}.exe`) // Windows needs the suffix, and no other system minds it.
    const linked = await run(compiler, ...linkArgs, ...commonArgs, 'client.o', object, '-o', program)
    return linked?.exitCode === 0 ? misbehaviour(await run(program)) : `does not link: ${complaint(linked)}`
  }

  await writeFile(join(cwd, file), text)
  // Both must have ended before the directory is removed.
  const halves = [run(compiler, ...argsFor('client.o')), compileOnPeer('peer.o')] as const
  await Promise.allSettled(halves)
  const own = await halves[0]
  if (own?.exitCode !== 0) return { fault: 'client', why: `does not compile: ${complaint(own)}` }
  const refusal = await halves[1]
  if (refusal !== undefined) return refusal
  const mixed = await linkAndRun('peer.o')
  if (mixed === undefined) return undefined

  // The same without the peer shows whose fault it is.
  await run(compiler, ...argsFor('control.o', PEER_HALF))
  const alone = await linkAndRun('control.o')
  return alone === undefined ? { fault: 'peer', why: mixed } : { fault: 'client', why: alone }
}

const UNSERVED: ProbeFailure = { fault: 'client', why: 'is for a target that compatible compilers do not serve' }

function misbehaviour(answer: Answer | undefined): string | undefined {
  const printed = answer?.stdout.trim() ?? ''
  if (answer?.exitCode === 0 && printed === PROBE_PASSED) return undefined
  return answer?.exitCode === 1 && printed !== '' ? `fails its check of ${printed}` : 'does not run'
}

function complaint(answer: Answer | undefined): string {
  return answer === undefined ? 'the compiler did not finish' : firstError(answer.stderr)
}

/** The driver's own last line, `linker command failed`, says nothing. */
function firstError(stderr: string): string {
  const lines = stderr.split(/\r?\n/).filter((line) => line.trim() !== '' && !line.includes('linker command failed'))
  return (lines.find((line) => /error|undefined/i.test(line)) ?? lines[0] ?? 'no message').trim()
}
