import { basename } from 'node:path'
import type { LocalReason } from '../../action/local-reason.ts'
import { isShown, NOTHING_MORE } from '../../action/shown-paths.ts'
import { LAUNCHER_FILES_MAX } from '../../base/limits/limits.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { subjectOf } from '../../base/programs/tool-names.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import type { Planned, Tool, Untouched } from '../../contract/tool.ts'
import { type Call, hasOtherView } from '../../execution/calls/call.ts'
import { leaveToCompiler, VERBATIM_READER, writeFiles } from '../../execution/planning/delivery.ts'
import type { CostSample } from '../../scheduler/placing/job-costs.ts'
import { lookUpObserved, type ObservedAction } from '../shared/observed/observed-action.ts'
import type { RustcComponents } from './components.ts'
import { type Crate, findCrate, outputPaths } from './crate.ts'
import { targetFolderOf } from './crate-folders.ts'
import { deliveredForm, identifyCrate, messageFormat, modeIn, storedForm } from './crate-result.ts'
import { compileCrate } from './local-run.ts'
import { quietCommand } from './notices.ts'
import { observedCrate, originsOf } from './observed-crate.ts'
import { remoteCrate } from './remote-crate.ts'
import { type Obstacle, parseRustcCommand } from './rustc-command.ts'
import { behindRustup } from './rustc-identity.ts'
import { hasSecretCfg, inheritedSecret } from './secrets.ts'

/** A rough first estimate. The size of a crate is not known before it is compiled. */
const COST: CostSample = { cpuMs: 2_000, bytes: 1, compiles: 1 }

/** rustc as cargo calls it: each crate is one action. */
export function rustcTool(components: RustcComponents): Tool {
  return {
    plan: (call) => plan(components, call),
    giveUp: (launcher, error) => leaveToCompiler(components, launcher, error, quietCommand(launcher.hello)),
  }
}

async function plan(components: RustcComponents, call: Call): Promise<Planned | Untouched> {
  const { hello, env, launcher } = call
  const isOfCargo = env.has('CARGO_CRATE_NAME') && basename(hello.compiler).startsWith('rustc')
  const parsed = isOfCargo ? parseRustcCommand(hello.args) : ({ reason: 'not-a-compile' } as const)
  if ('reason' in parsed) return untouchedCrate(call, parsed)
  if (hasOtherView(components, call)) return untouchedCrate(call, { reason: 'other-files' })
  // Only the native launcher for POSIX systems can print while the compiler runs.
  if (launcher === undefined || process.platform === 'win32' || !components.table.exists(components.launcherPath ?? ''))
    return untouchedCrate(call, { reason: 'unknown-language' })
  const program = behindRustup(hello.compiler, env)
  if (program === undefined) return untouchedCrate(call, { reason: 'other-programs', cause: hello.compiler })
  const toolchain = await components.toolchains.ofProgram(program)
  if (toolchain === undefined) return untouchedCrate(call, { reason: 'unknown-compiler', cause: hello.compiler })
  // The outputs depend on the target, which only the toolchain may know.
  const command = parseRustcCommand(hello.args, toolchain.target)
  const crate = 'reason' in command ? command : await findCrate(components, call, command, toolchain)
  if ('reason' in crate) return untouchedCrate(call, crate)
  const secret = inheritedSecret(components, crate)
  if (secret !== undefined) return untouchedCrate(call, secret)
  const observed = await lookUpObserved(components, observedCrate(components, crate), launcher.closed)
  call.times.treeMs = components.clock.now() - call.began.now
  return planCrate(components, crate, observed)
}

function planCrate(components: RustcComponents, crate: Crate, observed: ObservedAction): Planned {
  const { call, cwd, command, toolchain } = crate
  const { args } = call.hello
  const localReason = whyLocal(crate) ?? (hasSecretCfg(components, crate) ? 'private-variable' : undefined)
  const remote = remoteCrate(components, crate, observed)
  const format = messageFormat(command)
  // The first output shows that a compile succeeded, and rustc writes the dependency file even if it fails.
  const outputs = command.outputs.toReversed()
  const { inputs } = observed.looked
  const learnsInputs = {
    storedForm: (result: CompileResult) => storedForm(crate, result),
    isValid: async (result: CompileResult) =>
      !('reason' in (await identifyCrate(components, crate, observed, { result, inputs }))),
  }
  return {
    kind: 'action',
    subject: subjectOf(command.source, 'rustc'),
    isCompile: true,
    action: {
      command: { toolchain: toolchain.id, args, cwd, env: [], outputs },
      inputs: undefined,
      outputs: [],
      localOutputs: outputPaths(command).toReversed(),
      origins: originsOf(crate, inputs),
      size: { source: inFolder(cwd, command.outputs[0]), bytes: 1, prior: COST },
      identity: observed.looked,
    },
    // A second attempt beside the first would replace the metadata while other crates read it, so there is no hedging.
    policy: {
      where: localReason ? 'local' : 'any',
      priority: 'build',
      localReason,
      retries: true,
      cache: { lookup: 'exclusive', store: 'now' },
    },
    reader: { ...VERBATIM_READER, format, ownFormat: format },
    remote,
    // For `--verify`, rustc runs in place, because the outputs may contain their directory.
    comparison: { outputs, links: false, redirectedTo: undefined, learnsInputs },
    caching: observed.caching,
    runLocally: (runner) => compileCrate(components, crate, { observed, runner, isAnnounced: remote.isAnnounced() }),
    async deliver(launcher, { result, exitCode }, note) {
      if (result.outputs.size !== command.outputs.length) return false
      // Written again, the metadata would be newer than the crates that were compiled from it.
      const written = remote.isAnnounced() ? command.earlyOutput : undefined
      const unwritten = new Map([...result.outputs].filter(([name]) => name !== written))
      const modeOf = (path: string) => modeIn(result, path)
      const delivered = deliveredForm(crate, { ...result, outputs: unwritten })
      if (delivered.outputs.size > LAUNCHER_FILES_MAX) return false
      return writeFiles(components, modeOf, launcher, { result: delivered, exitCode }, note)
    },
  }
}

function whyLocal({ command, dependencies, toolchain }: Crate): LocalReason | undefined {
  if (targetFolderOf(command) === undefined) return 'unknown-layout'
  if (command.links) return 'links'
  if (dependencies.macros.length > 0) return 'loads-macro'
  if (process.platform !== 'linux' || command.isForThisProcessor) return 'host-specific'
  // A worker would bundle its own library of that name. A source can name one too, in a directory of the system.
  const isStatic =
    command.nativeFolders.some((folder) => isShown(folder, NOTHING_MORE)) ||
    command.options.some(({ name, value }) => name === '-l' && value.startsWith('static'))
  return isStatic || (command.target ?? toolchain.target) !== toolchain.target ? 'extra-input' : undefined
}

function untouchedCrate({ hello }: Call, obstacle: Obstacle): Untouched {
  const isCompile = obstacle.reason !== 'not-a-compile'
  const source = hello.args.find((arg) => arg.endsWith('.rs'))
  const subject = isCompile && source !== undefined ? subjectOf(source, 'rustc') : hello.tool
  return { kind: 'untouched', subject, isCompile, ...obstacle, light: source === undefined }
}
