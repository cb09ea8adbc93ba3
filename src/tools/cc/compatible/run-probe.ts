import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { preprocessedFiles } from '../../../action/line-markers.ts'
import { withDeadline } from '../../../base/async/deadline.ts'
import type { Clock } from '../../../base/clock.ts'
import { bytesOf } from '../../../base/data/content.ts'
import type { Privacy } from '../../../execution/privacy/privacy.ts'
import type { RemoteCompile } from '../../../execution/remote/remote-compile.ts'
import { textShipment } from '../../../execution/remote/shipment.ts'
import type { AnnouncedToolchain } from '../../../protocols/announcement.ts'
import type { PeerId } from '../../../protocols/mesh.ts'
import { inScratchFolder } from '../../../toolchain/scratch-folder.ts'
import type { Answer, ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'
import type { FileReader } from '../calls/local-files.ts'
import { parseInvocation } from '../calls/parse-invocation.ts'
import { preprocessArgs, workerCommand } from './commands.ts'
import { compatibleText } from './compatible-text.ts'
import type { DriverQueries } from './driver-queries.ts'
import type { CompileNeeds } from './options.ts'
import { C_PROBE, CXX_PROBE, PEER_HALF, PROBE_PASSED } from './probe-sources.ts'
import type { CompatibleClient } from './qualified-compilers.ts'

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

export interface ProbeRunnerComponents {
  readonly clock: Clock
  readonly processes: ToolchainProcesses
  readonly files: FileReader
  readonly driverQueries: Pick<DriverQueries, 'defaults'>
  readonly privacy: Pick<Privacy, 'marksFiles'>
  readonly compileOn: RemoteCompile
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
  return (probe, signal) =>
    inScratchFolder(components.scratchParent, (cwd) => new ProbeRun(components, probe, cwd, signal).failure())
}

class ProbeRun {
  readonly #components: ProbeRunnerComponents
  readonly #probe: Probe
  readonly #cwd: string
  readonly #signal: AbortSignal

  constructor(components: ProbeRunnerComponents, probe: Probe, cwd: string, signal: AbortSignal) {
    this.#components = components
    this.#probe = probe
    this.#cwd = cwd
    this.#signal = signal
  }

  async failure(): Promise<ProbeFailure | undefined> {
    const { file, text } = LANGUAGES[this.#probe.language]
    await writeFile(join(this.#cwd, file), text)
    // Both must have ended before the directory is removed.
    const halves = [this.#drive(this.#compileArgs('client.o')), this.#compileOnPeer('peer.o')] as const
    await Promise.allSettled(halves)
    const own = await halves[0]
    if (own?.exitCode !== 0) return { fault: 'client', why: `does not compile: ${complaint(own)}` }
    const refusal = await halves[1]
    if (refusal !== undefined) return refusal
    const mixed = await this.#linkAndRun('peer.o')
    if (mixed === undefined) return undefined

    // The same without the peer shows whose fault it is.
    await this.#drive(this.#compileArgs('control.o', PEER_HALF))
    const alone = await this.#linkAndRun('control.o')
    return alone === undefined ? { fault: 'peer', why: mixed } : { fault: 'client', why: alone }
  }

  #commonArgs(): readonly string[] {
    return [...this.#probe.client.targetArgs, ...LTO_ARGS[this.#probe.lto], '-O2']
  }

  #compileArgs(object: string, ...more: readonly string[]): readonly string[] {
    const { file, compileArgs } = LANGUAGES[this.#probe.language]
    return [...this.#commonArgs(), ...compileArgs, ...more, '-c', file, '-o', object]
  }

  /** Takes the path of a build's compile, and writes the peer's object. */
  async #compileOnPeer(object: string): Promise<ProbeFailure | undefined> {
    const { clock, files, driverQueries, privacy, compileOn } = this.#components
    const { client, peer, theirs, llvmMajor } = this.#probe
    const { toolchain, compiler, env } = client
    const cwd = this.#cwd
    const call = { family: toolchain.family, toolchain, tool: compiler, cwd, env }
    const invocation = parseInvocation({ ...call, args: this.#compileArgs(object, PEER_HALF) }, files)
    if (invocation.kind !== 'compile') return UNSERVED
    const defaults = await driverQueries.defaults({ toolchain, compiler, invocation, cwd, env })
    if (defaults === undefined) return UNSERVED

    const expanded = await this.#drive([...preprocessArgs(invocation), '-o', 'expanded'])
    const bytes = expanded?.exitCode === 0 ? await readFile(join(cwd, 'expanded')) : undefined
    const text = bytes && compatibleText(bytes, defaults.triple)
    if (text?.kind !== 'text' || privacy.marksFiles(cwd, preprocessedFiles(text.bytes)))
      return { fault: 'client', why: 'includes system headers that cannot be sent' }

    const { inputPath, ...command } = workerCommand(invocation, defaults, llvmMajor, cwd)
    const shipment = await textShipment(inputPath, text.bytes)
    const { exitCode, stderr, outputs } = await withDeadline(clock, PEER_MAX_MS, this.#signal, (deadline) =>
      compileOn(peer, { toolchain: theirs.id, ...command }, shipment, deadline),
    )
    const made = exitCode === 0 ? bytesOf(outputs.get(command.outputs[0])) : undefined
    if (made === undefined)
      return { fault: 'peer', why: `does not compile: ${firstError(Buffer.from(stderr).toString())}` }
    await writeFile(join(cwd, object), made)
    return undefined
  }

  /** Returns what went wrong, if anything did. */
  async #linkAndRun(object: string): Promise<string | undefined> {
    const program = join(this.#cwd, `${object}.exe`) // Windows needs the suffix, and no other system minds it.
    const { linkArgs } = LANGUAGES[this.#probe.language]
    const linked = await this.#drive([...linkArgs, ...this.#commonArgs(), 'client.o', object, '-o', program])
    return linked?.exitCode === 0 ? misbehaviour(await this.#run([program])) : `does not link: ${complaint(linked)}`
  }

  #drive(args: readonly string[]): Promise<Answer | undefined> {
    return this.#run([this.#probe.client.compiler, ...args])
  }

  /** Undefined if the program could not start, or crashed. */
  async #run(argv: readonly string[]): Promise<Answer | undefined> {
    const { clock, processes } = this.#components
    const cwd = this.#cwd
    const env = { ...Object.fromEntries(this.#probe.client.env), LC_ALL: 'C', TMPDIR: cwd, TMP: cwd }
    const since = clock.now()
    const answer = await processes.ask(argv, { cwd, env, withinMs: LOCAL_STEP_MAX_MS })
    this.#signal.throwIfAborted()
    if (answer === undefined && clock.now() - since >= LOCAL_STEP_MAX_MS) throw new Error('a step ran out of time')
    return answer
  }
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
