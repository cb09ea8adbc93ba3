import { resolve } from 'node:path'
import { printableLines } from '../../../base/data/printable.ts'
import { messageOf } from '../../../base/errors.ts'
import { TARGET_VARIABLE } from '../../../base/launcher/launcher-constants.ts'
import { baseName, inFolder } from '../../../base/paths/file-name.ts'
import { amongDrives, belowOneRoot, isOnDrive } from '../../../base/paths/windows-path.ts'
import type { Action, Declined, DiagnosticsReader } from '../../../contract/action.ts'
import type { Planned, Tool } from '../../../contract/tool.ts'
import { type Call, hasOtherView } from '../../../execution/calls/call.ts'
import { printAll } from '../../../execution/calls/launcher-connection.ts'
import { VERBATIM_READER } from '../../../execution/planning/delivery.ts'
import type { ProjectShipment } from '../../../execution/remote/shipment.ts'
import type { PeerId } from '../../../protocols/mesh.ts'
import { isSchedulable, type KnownPeer } from '../../../scheduler/peers/peer-table.ts'
import type { ExpectedOutput } from '../../../toolchain/formats/outputs.ts'
import { isForWindows, readTarget, type Target } from '../../../toolchain/targets.ts'
import { LOCAL_REASONS } from '../../reasons.ts'
import { shippedEnvironment } from '../calls/environment.ts'
import { outputsCollide } from '../calls/local-files.ts'
import { expandResponseFiles } from '../calls/response-file.ts'
import type { CcComponents } from '../components.ts'
import { familyOf, type ProgramCall, readProgramCall } from '../programs/program-call.ts'
import { programFiles } from '../programs/program-inputs.ts'
import { withoutDrives, withRelativePaths } from '../programs/relative-paths.ts'
import { type AnnouncedPeer, chooseMakers } from './target-peers.ts'

/**
 * `--target`: a peer compiles and links the project's files with its own compiler, headers and libraries. There is no local
 * fallback. Nothing is cached, because the client does not know the peer's headers and libraries.
 */
export function targetTool(components: CcComponents): Tool {
  return {
    plan: async (call) => plan(components, call),
    async giveUp(launcher, error) {
      const { tool, args } = launcher.hello
      const hint = error instanceof ImpossibleError ? error.hint : 'see `hybridgrid node logs`'
      components.log.info('a program was not made for another machine', { tool, args, why: messageOf(error) })
      launcher.print('stderr', printableLines(`hgbuild: error: ${messageOf(error)}\n  hint: ${hint}\n`))
      await launcher.exit(1)
    },
  }
}

/** An error for the user, with what to do about it. */
class ImpossibleError extends Error {
  readonly hint: string
  constructor(message: string, hint: string) {
    super(message)
    this.hint = hint
  }
}

function plan(components: CcComponents, call: Call): Planned {
  const { env, options } = call
  const { cwd } = call.hello
  const target = readTarget(env.get(TARGET_VARIABLE))
  if (target === undefined) throw new ImpossibleError('no such target', 'name it as in `--target=arm64`')
  const { program, args, inputs, remoteCwd } = readCall(components, call, target)
  const peers = (tried?: ReadonlySet<PeerId>) =>
    components.peers().filter(({ id }) => !tried?.has(id) && id === (options.peer ?? id))
  const choose = (among: readonly KnownPeer[]) =>
    chooseMakers(among.filter(isSchedulable), target) ?? chooseMakers(among, target)
  const first = choose(peers())
  if (first === undefined) throw notBuilt(components, target)

  const subject = program.sources[0]?.name ?? program.outputs[0] ?? inputs.tool
  const { outputs } = program
  const command = { toolchain: first.toolchain.id, args, cwd: remoteCwd, env: shippedEnvironment(env), outputs }
  const bytes = inputs.files.reduce((sum, file) => sum + file.bytes.length, 0)
  const size = { source: inFolder(cwd, `${subject} ${target.name}`), bytes }
  const [linked] = program.mode === 'link' ? program.outputs : []
  const programs = linked === undefined ? [] : [linked, `${linked}.exe`, 'a.exe'].map((name) => resolve(cwd, name))
  return {
    kind: 'action',
    subject,
    isCompile: true,
    action: { command, inputs, outputs: expected(program, program.outputs), size },
    policy: { where: 'remote', priority: 'build', retries: true },
    reader: AS_PRINTED,
    remote: {
      constraints(_costMs, tried) {
        const { makers, toolchain } = choose(peers(tried)) ?? { ...first, makers: [] }
        return { toolchain: toolchain.id, only: new Set(makers.map(({ id }) => id)) }
      },
      actionFor(action, peer) {
        const known = peers().find(({ id }) => id === peer)
        return known && adapted(action, inputs, program, target, known)
      },
      accept: ({ outputs, stdout, stderr }) => ({ result: { outputs, stdout, stderr }, readFrom: undefined }),
    },
    async deliver(launcher, { result, exitCode }, note) {
      for (const [path, content] of result.outputs) {
        await launcher.write(path, programs.includes(resolve(cwd, path)) ? 0o777 : 0o666, content)
      }
      printAll(launcher, result, note)
      return launcher.exit(exitCode)
    },
    onOutcome(outcome) {
      if (outcome.kind === 'declined') throw notBuilt(components, target, outcome)
    },
  }
}

/** Parses the call and reads the project's files. Throws `ImpossibleError` if no peer could do it. */
function readCall(components: CcComponents, call: Call, target: Target) {
  const { hello, env } = call
  const isWindows = isOnDrive(hello.cwd)
  const cwd = isWindows ? amongDrives('', hello.cwd).replace(/\/$/, '') : hello.cwd
  if (hasOtherView(components, call)) {
    throw new ImpossibleError(
      `nothing was built: ${LOCAL_REASONS['other-files'].why}`,
      'run `hybridgrid node start` where the build runs',
    )
  }
  const privateReason = components.privacy.ofJob({ call })
  if (privateReason !== undefined) throw notBuilt(components, target, { kind: 'declined', reason: privateReason })
  const refuse = (why: string) => {
    const hint = `drop that, or compile with a cross compiler for ${target.name} on this machine`
    return new ImpossibleError(`another machine cannot do this for ${target.name}: ${why}`, hint)
  }
  const tool = hello.tool.slice(hello.tool.lastIndexOf('/') + 1)
  const family = familyOf(tool)
  const given = expandResponseFiles(hello.args, hello.cwd, components.files)
  if (typeof given === 'string') throw refuse('it has a response file that cannot be read')
  const args = isWindows ? withoutDrives(cwd, given) : given
  const program = readProgramCall(tool, family, args)
  if ('refused' in program) throw refuse(program.refused)
  protectInputs(components, hello.cwd, program)
  const files = programFiles(components.table, program, { family, cwd, env })
  if ('refused' in files) throw refuse(files.refused)
  const read = { ...files, cwd, args, outputs: program.outputs }
  const { files: sent, folders } = isWindows ? withRelativePaths(read) : read
  const inputs: ProjectShipment = { kind: 'project', target: target.name, tool, files: sent, folders }
  return { program, args, inputs, remoteCwd: isWindows ? belowOneRoot(hello.cwd) : cwd }
}

/** Throws if an output is an input. The peer gets copies, so its compiler cannot tell that two names lead to one file. */
function protectInputs({ files }: CcComponents, cwd: string, program: ProgramCall): void {
  const inputs = [...program.sources.map(({ name }) => name), ...program.inputs]
  const output = program.outputs.find((name) => outputsCollide(files, cwd, { inputs, outputs: [name] }))
  if (output !== undefined)
    throw new ImpossibleError(`the output ${output} is the same file as an input`, 'name another output file')
}

/** The action for one peer: with its compiler's exact target and suffix for programs, and with paths that it can use. */
function adapted(
  action: Action,
  inputs: ProjectShipment,
  program: ProgramCall,
  target: Target,
  peer: AnnouncedPeer,
): Action {
  const { sandboxed } = peer.announcement
  const triple = chooseMakers([peer], target, familyOf(inputs.tool))?.toolchain.target ?? target.name
  const asked = { ...action.command, ...inputs }
  const named = program.mode === 'link' && program.outputs.length > 0 ? withProgramSuffix(asked, triple) : asked
  const { args, outputs, files, folders } = sandboxed ? named : withRelativePaths(named)
  return {
    ...action,
    command: { ...action.command, args, outputs },
    inputs: { ...inputs, files, folders, target: readTarget(triple) === undefined ? target.name : triple },
    outputs: expected(program, outputs),
  }
}

function expected({ mode, sources }: ProgramCall, paths: readonly string[]): readonly ExpectedOutput[] {
  const mainOutputs = mode === 'link' ? 1 : sources.length
  return paths.map((path, at) => ({ path, kind: at < mainOutputs ? MAIN_OUTPUT[mode] : 'optional' }))
}

const MAIN_OUTPUT = { link: 'program', object: 'object', assembly: 'text', preprocess: 'optional' } as const

/** Only the peer can compile it, so its diagnostics are shown as they are. */
const AS_PRINTED: DiagnosticsReader = { ...VERBATIM_READER, format: undefined, ownFormat: undefined }

function notBuilt({ nameOf }: CcComponents, { name }: Target, declined?: Declined): ImpossibleError {
  const onlyPeers = `only another machine can compile for ${name}`
  const reason = declined?.reason
  if (reason === 'remote-off') return new ImpossibleError(onlyPeers, 'drop `--no-remote`, or install a cross compiler')
  if (reason === 'node-unsafe' || reason === 'records-unavailable' || reason === 'other-mesh')
    return new ImpossibleError(`${onlyPeers}, but ${LOCAL_REASONS[reason].why}`, 'see `hybridgrid doctor`')
  if (reason === 'local-only' || reason === 'private-input')
    return new ImpossibleError(`${onlyPeers}, but ${LOCAL_REASONS[reason].why}`, 'install a cross compiler')
  if (reason === 'write-failed')
    return new ImpossibleError('the outputs could not be written', 'check the permissions and the free disk space')
  if (reason === 'no-peers')
    return new ImpossibleError(
      `the machines for ${name} have stopped answering`,
      'see `hybridgrid peers` and `hybridgrid doctor`',
    )
  const isCompilerMissing = [...(declined?.failures?.values() ?? [])].every(({ code }) => code === 'toolchain-missing')
  const failures = [...(declined?.failures ?? [])].map(([peer, fault]) => {
    const why = fault.code === 'lost' ? fault.message : fault.code
    return `${nameOf(peer)} ${REFUSALS.get(why) ?? `did not answer as expected (${why})`}`
  })
  return new ImpossibleError(
    `no machine of the mesh can build this for ${name}${failures.length > 0 ? `: ${failures.join('; ')}` : ''}`,
    isCompilerMissing
      ? `install gcc, g++ and the C library on a machine for ${name}, and run \`hybridgrid node start\` there`
      : 'see `hybridgrid node logs` on that machine',
  )
}

const REFUSALS: ReadonlyMap<string, string> = new Map([
  ['toolchain-missing', 'has no compiler of this name that links programs'],
  ['arguments-refused', 'does not take these options'],
  ['sandbox-failed', 'could not run its compiler'],
  ['time-limit', 'took too long'],
  ['too-large', 'had too much to read or to write'],
  ['busy', 'was busy'],
])

interface LinkCall {
  readonly tool: string
  readonly args: readonly string[]
  /** The executable comes first. */
  readonly outputs: readonly string[]
}

/**
 * Adapts a link to the compiler's target triple. Every compiler that targets Windows, on any host, writes `hello.exe`
 * when asked for `hello`.
 */
export function withProgramSuffix<T extends LinkCall>(call: T, target: string): T {
  const [program = ''] = call.outputs
  const args = isForWindows(target) ? suffixed(call.args, program) : call.args
  const read = args === call.args ? undefined : readProgramCall(call.tool, familyOf(call.tool), args)
  return read === undefined || 'refused' in read ? call : { ...call, args, outputs: read.outputs }
}

function suffixed(args: readonly string[], program: string): readonly string[] {
  const at = args.findIndex((arg, index) => arg === `-o${program}` || (arg === '-o' && args[index + 1] === program))
  if (at < 0) return ['-o', 'a.exe', ...args]
  const optionLength = args[at] === '-o' ? 2 : 1
  return baseName(program).includes('.')
    ? args
    : [...args.slice(0, at), '-o', `${program}.exe`, ...args.slice(at + optionLength)]
}
