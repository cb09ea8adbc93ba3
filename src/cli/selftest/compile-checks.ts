import { HybridgridError } from '../../base/errors.ts'
import type { WorkerStatus } from '../../status/snapshot.ts'
import { ElfReader, isElf } from '../../toolchain/formats/elf.ts'
import { objectDigest } from '../../toolchain/formats/object-formats.ts'
import { elapsed } from '../terminal/wording.ts'
import { defect, nativeTargets, noCompiler, notBuiltThere, notCached, notCompiledThere } from './explanations.ts'
import { type LocalCompiler, linkAndRun } from './local-compiler.ts'
import { type Cell, fail, median, type Problem, pass, platformName } from './report.ts'
import { failureLine } from './run-program.ts'
import { brokenSource, helloProgram, helloSource, type TestProgram } from './sources.ts'
import type { RoutedResults, Routing, Workspace } from './workspace.ts'

/** What every check of one peer works with. */
export interface PeerCheck {
  /** Hears how many of the sources that were sent together have been compiled. */
  readonly onCompiled?: (count: number, of: number) => void
  readonly workspace: Pick<Workspace, 'directory' | 'write' | 'read' | 'plain' | 'routed'>
  readonly peer: WorkerStatus
  /** Whether it may use a compatible compiler. */
  readonly compatible: boolean
  /** Starts the names of this peer's files. */
  readonly prefix: string
  /** New in every run. */
  readonly marker: string
  readonly signal: AbortSignal
}

export interface CompileCheck extends PeerCheck {
  readonly compiler: LocalCompiler
}

/** A compile that did not run on the peer: its build, and the job log's reason. */
export interface LocalCompile {
  readonly build: string
  readonly reason: string
}

/** Ends a check. */
export class CheckError extends HybridgridError<{
  readonly code: 'CHECK_FAILED'
  readonly problem: Problem
  readonly local: LocalCompile | undefined
}> {
  constructor(problem: Problem, local?: LocalCompile) {
    super({ code: 'CHECK_FAILED', problem, local }, problem.reason)
  }
}

const LATENCY_ROUNDS = 5

/** The peer compiles every source; the objects must be right, and link into a program that works. */
export async function checkProgram(check: CompileCheck, program: TestProgram): Promise<Cell> {
  const { workspace, peer, prefix, compiler, signal } = check
  const names = [...program.sources.keys()]
  const routed = await compileOnPeer(check, names)
  const [first = ''] = names
  checkObjects(check, program, routed)
  const inputs = names.map((name) => `${prefix}${name}.o`)
  const link = { command: compiler.command, inputs, name: prefix + first, program }
  const failure = await linkAndRun(workspace, link, signal)
  if (failure === undefined) return pass(noting(routed, elapsed(Math.max(...routed.results.map(({ ms }) => ms)))))
  const compatible = compatibleCompiler(routed)
  if (compatible !== undefined) {
    // The local objects tell a wrong object from a machine that runs no new programs.
    const own = { ...link, inputs: names.map((name) => `${name}.o`), name: `${prefix}own` }
    if ((await linkAndRun(workspace, own, signal)) === undefined)
      return fail(defect(`a program compiled by ${compatible} on ${peer.name} does not work: ${failure}`))
  }
  const objects = compatible === undefined ? 'are right' : `were compiled by ${compatible}`
  return fail({
    reason: `the objects from ${peer.name} ${objects}, but linking or running them on this machine failed: ${failure}`,
    remedy: 'set TMPDIR to a directory from which programs may run, and check whether a virus scanner blocks new ones',
  })
}

/** Writes a program's sources, and compiles them without `hgbuild` into the objects that every peer must match. */
export async function prepareProgram(
  { workspace, compiler, signal }: Pick<CompileCheck, 'workspace' | 'compiler' | 'signal'>,
  { sources }: TestProgram,
): Promise<void> {
  for (const [name, text] of sources) workspace.write(`${name}.c`, text)
  const files = Array.from(sources.keys(), (name) => `${name}.c`)
  const result = await workspace.plain([compiler.command, '-c', ...files], signal)
  if (result.exitCode === 0) return
  throw new CheckError({
    reason: `the test's sources do not compile on this machine even without hgbuild: ${failureLine(result)}`,
    remedy: 'check the compiler, and the free space in the temporary directory',
  })
}

/** The peer compiles and links a program with its own compiler and libraries. */
export async function checkTarget({ workspace, peer, prefix, marker, signal }: PeerCheck): Promise<Cell> {
  const { id, name } = peer
  const file = `${prefix}target`
  workspace.write(`${file}.c`, helloSource(marker))
  let firstProblem: Problem | undefined
  // One working compiler is enough: on Windows, clang may lack the libraries that MinGW brings.
  for (const target of nativeTargets(peer)) {
    const routing = { peer: id, target, cache: 'off', fallback: 'off' } as const
    const command = ['cc', '-g', `${file}.c`, '-o', `${file}.exe`]
    const { results, summary } = await workspace.routed([command], routing, signal)
    const failed = results.find(({ exitCode }) => exitCode !== 0)
    if (failed !== undefined) {
      firstProblem ??= notBuiltThere(name, target, failed)
      continue
    }
    if (summary.byPlace[name] !== 1) return fail(defect(`the program for ${target} was not built on ${name}`))
    const bytes = workspace.read(`${file}.exe`)
    const binary = bytes?.includes(marker) ? binaryPlatform(bytes) : undefined
    if (binary !== undefined && fitsPlatform(binary, peer)) return pass(`${binary.format} ${peer.arch}`)
    return fail(defect(`what ${name} built for ${target} is not the requested program for ${platformName(peer)}`))
  }
  return fail(firstProblem ?? noCompiler(peer))
}

/** The peer compiles a new source; the second compile is a hit, and after an edit the old result is not used. */
export async function checkCache(check: CompileCheck): Promise<Cell> {
  const { workspace, peer, prefix, marker } = check
  const name = `${prefix}cached`
  const compile = () => routeToPeer(check, [name], { cache: 'on' })

  const original = helloProgram(`${marker} ${prefix}1`, name)
  await prepareProgram(check, original)
  expectOnPeer(peer, await compile())
  workspace.write(`${prefix}${name}.o`, '') // The hit has to bring the object back.
  const again = await compile()
  if (again.summary.cached !== 1) {
    expectOnPeer(peer, again)
    return fail(notCached(peer, again.jobs[0]))
  }
  checkObjects(check, original, again)

  const edited = helloProgram(`${marker} ${prefix}2`, name)
  await prepareProgram(check, edited)
  const afterEdit = await compile()
  if (afterEdit.summary.cached > 0) return fail(defect('the compile of an edited source was a cache hit'))
  expectOnPeer(peer, afterEdit)
  checkObjects(check, edited, afterEdit)
  return pass(noting(afterEdit, 'hit, then miss'))
}

/** The peer rejects the source, and the user sees exactly what the compiler says without `hgbuild`. */
export async function checkSyntaxError(check: CompileCheck): Promise<Cell> {
  const { workspace, peer, prefix, marker, signal } = check
  const name = `${prefix}broken`
  workspace.write(`${name}.c`, brokenSource(marker))
  const plain = await workspace.plain(compileCommand(check, name), signal)
  const { build, results, summary } = await routeToPeer(check, [name], { fallback: 'on' })
  const [reason = 'internal'] = Object.keys(summary.localReasons)
  const [routed] = results
  if (routed?.exitCode !== plain.exitCode) {
    return fail(
      defect(`a syntax error ends with exit code ${routed?.exitCode}, but with ${plain.exitCode} without hgbuild`),
    )
  }
  if (routed.output !== plain.output)
    return fail(defect('the message for a syntax error differs from the one without hgbuild'))
  if (reason !== 'remote-failed') throw new CheckError(notCompiledThere(peer.name, reason), { build, reason })
  return pass(`exit code ${plain.exitCode}`)
}

/** The median times of a small compile on the peer and on this machine, in alternating rounds. */
export async function checkLatency(check: CompileCheck): Promise<Cell> {
  const { workspace, prefix, marker, signal } = check
  const name = `${prefix}latency`
  workspace.write(`${name}.c`, helloSource(marker))
  const remote: number[] = []
  const local: number[] = []
  for (let round = 0; round < LATENCY_ROUNDS; round++) {
    remote.push(...(await compileOnPeer(check, [name])).results.map(({ ms }) => ms))
    local.push((await workspace.plain(compileCommand(check, name), signal)).ms)
  }
  const [remoteMs, localMs] = [Math.round(median(remote)), Math.round(median(local))]
  return { status: 'pass', detail: `${elapsed(remoteMs)} vs ${elapsed(localMs)} local`, remoteMs, localMs }
}

function compileCommand({ compiler, prefix }: CompileCheck, name: string): readonly string[] {
  return [compiler.command, '-c', `${name}.c`, '-o', `${prefix}${name}.o`]
}

/** Compiles sources at the peer, by default without the cache and the local fallback. */
function routeToPeer(check: CompileCheck, names: readonly string[], changes?: Partial<Routing>) {
  const { workspace, peer, compatible, signal, onCompiled } = check
  const commands = names.map((name) => compileCommand(check, name))
  const routing: Routing = { peer: peer.id, cache: 'off', fallback: 'off', compatible, ...changes }
  return workspace.routed(commands, routing, signal, (count) => onCompiled?.(count, names.length))
}

async function compileOnPeer(check: CompileCheck, names: readonly string[]): Promise<RoutedResults> {
  const routed = await routeToPeer(check, names)
  expectOnPeer(check.peer, routed)
  return routed
}

/** Goes by the job log: an exit code of 0 does not say who compiled. */
function expectOnPeer({ name }: WorkerStatus, { build, results, summary }: RoutedResults): void {
  const [reason] = Object.keys(summary.localReasons)
  if (reason !== undefined) throw new CheckError(notCompiledThere(name, reason), { build, reason })
  const failed = results.find(({ exitCode }) => exitCode !== 0)
  const remedy = 'run `hg doctor`, and see `hg node logs`'
  if (failed !== undefined) throw new CheckError({ reason: `hgbuild failed: ${failureLine(failed)}`, remedy })
  const count = summary.byPlace[name] ?? 0
  if (count === results.length) return
  throw new CheckError(
    defect(`the job log shows ${count} of ${results.length} compiles on ${name}, and ${summary.cached} from the cache`),
  )
}

function compatibleCompiler({ jobs }: RoutedResults): string | undefined {
  return jobs.find(({ compatible }) => compatible)?.compatible ?? undefined
}

function noting(routed: RoutedResults, detail: string): string {
  const compatible = compatibleCompiler(routed)
  return compatible === undefined ? detail : `${detail}, compatible ${compatible}`
}

/** An object must equal the local compiler's. That of a compatible compiler must have its source's marker instead. */
function checkObjects(check: CompileCheck, { sources, marker }: TestProgram, routed: RoutedResults): void {
  const { workspace, peer, prefix } = check
  const isCompatible = compatibleCompiler(routed) !== undefined
  for (const name of sources.keys()) {
    const [local, remote] = [workspace.read(`${name}.o`), workspace.read(`${prefix}${name}.o`)]
    if (isCompatible ? remote?.includes(marker) : local && remote && objectDigest(local) === objectDigest(remote))
      continue
    throw new CheckError(
      defect(`the object of ${name}.c from ${peer.name} differs from the one compiled on this machine`),
    )
  }
}

/** The system and processor that a program is for, by the names that Node.js uses. */
interface BinaryPlatform {
  readonly format: 'ELF' | 'Mach-O' | 'PE'
  /** Undefined for a processor that is not listed here. */
  readonly arch: string | undefined
}

/** `e_machine`, `cputype` and `Machine`. */
const MACHINES: Readonly<Record<BinaryPlatform['format'], Readonly<Record<number, string>>>> = {
  ELF: { 3: 'ia32', 21: 'ppc64', 22: 's390x', 40: 'arm', 62: 'x64', 183: 'arm64', 243: 'riscv64', 258: 'loong64' },
  'Mach-O': { 16777223: 'x64', 16777228: 'arm64' },
  PE: { 332: 'ia32', 34404: 'x64', 43620: 'arm64' },
}

const HEADER_BYTES = 64
const MACH_O_64_MAGIC = 0xfeedfacf
const PE_OFFSET_AT = 0x3c

/** Reads the header of a program; undefined if it has none of the three formats. */
export function binaryPlatform(bytes: Buffer): BinaryPlatform | undefined {
  if (bytes.length < HEADER_BYTES) return undefined
  const found = (format: BinaryPlatform['format'], machine: number) => ({ format, arch: MACHINES[format][machine] })
  if (isElf(bytes)) return found('ELF', new ElfReader(bytes).number(18, 2))
  if (bytes.readUInt32LE(0) === MACH_O_64_MAGIC) return found('Mach-O', bytes.readUInt32LE(4))
  const pe = bytes.readUInt32LE(PE_OFFSET_AT)
  const isPe = bytes.toString('latin1', 0, 2) === 'MZ' && bytes.toString('latin1', pe, pe + 4) === 'PE\0\0'
  return isPe && pe + 6 <= bytes.length ? found('PE', bytes.readUInt16LE(pe + 4)) : undefined
}

/** Whether a program is for such a machine. */
export function fitsPlatform(binary: BinaryPlatform, { os, arch }: Pick<WorkerStatus, 'os' | 'arch'>): boolean {
  const format = os === 'win32' ? 'PE' : os === 'darwin' ? 'Mach-O' : 'ELF'
  const isListed = Object.values(MACHINES[format]).includes(arch)
  return binary.format === format && binary.arch === (isListed ? arch : undefined)
}
