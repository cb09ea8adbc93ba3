import type { Slot } from '../../../base/async/slots.ts'
import { COMPILER_VARIABLE } from '../../../base/launcher/launcher-constants.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import { isProcessPath } from '../../../base/paths/process-path.ts'
import type { RunChanges, Steps } from '../../../contract/local-run.ts'
import type { Planned, SharedByOptions, Tool, Untouched } from '../../../contract/tool.ts'
import { type Call, hasOtherView } from '../../../execution/calls/call.ts'
import { parseCommandLine } from '../calls/command-line.ts'
import { isConfigureTest } from '../calls/configure-test.ts'
import { hasSpecsInLibraryPath, isRefusedEnvironment, replacesLinker } from '../calls/refused-environment.ts'
import { expandResponseFiles } from '../calls/response-file.ts'
import { FAMILIES } from '../families/families.ts'
import { compilerTool } from '../plans/compiler-tool.ts'
import { untouched } from '../plans/parsed-compile.ts'
import { splitClangLink } from './clang-link.ts'
import { splitGccLink } from './gcc-link.ts'
import { hasBytecode } from './lto-object.ts'
import type { LtoComponents, SplitLink } from './split-link.ts'

/** Each returns undefined for a link that has to run untouched. */
const SPLITTERS = { 'lto-wrapper': splitGccLink, distributor: splitClangLink } as const

const ENV_PROGRAM = '/usr/bin/env'
/** These show the commands of a link, or keep its temporary files. */
const SHOWS_STEPS = /^(?:-v|--verbose|-###|--?save-temps.*|-time.*|-Wl,(?:.*,)?-(?:v|debug|-?plugin-opt=-.*)(?:,.*)?)$/s

/** The compiler tool, extended so that the code generation of links with link-time optimization is distributed and cached. */
export function ltoTool(components: LtoComponents, { launcherPath }: { readonly launcherPath: string }): Tool {
  const compilers = compilerTool(components)

  async function plan(call: Call): Promise<Planned | Untouched> {
    if (call.env.has(COMPILER_VARIABLE))
      return { ...untouched(call, { reason: 'not-a-compile', light: false }), split: components.innerCalls.split }
    const planned = await compilers.plan(call)
    const { light } = planned.kind === 'action' ? planned.policy : planned
    if (light || planned.runLocally || call.launcher === undefined || call.hello.args.includes('-c')) return planned
    return { ...planned, runLocally: async (runner, steps) => runner.run(await redirect(call, steps)) }
  }

  async function planOptions(call: Call): Promise<SharedByOptions | undefined> {
    return call.env.has(COMPILER_VARIABLE) ? undefined : compilers.planOptions?.(call)
  }

  /** The changes that bring a link's code generation to the node. Undefined if it has to run as it is. */
  async function redirect(call: Call, steps: Steps): Promise<RunChanges | undefined> {
    const link = await splitLink(call, steps.slot)
    if (link === undefined) return undefined
    const parent = steps.accept({
      // Like the link, its parts may run locally even with `--no-fallback`.
      serve: (inner, run) => link.serve({ ...inner, options: { ...inner.options, fallback: true } }, run),
      end: () => link.end(),
    })
    return { command: (argv) => [ENV_PROGRAM, parent, `${COMPILER_VARIABLE}=${link.compiler}`, ...link.command(argv)] }
  }

  async function splitLink(call: Call, slot: Slot): Promise<SplitLink | undefined> {
    const { files, privacy, toolchains } = components
    const { hello, env } = call
    const { compiler, cwd, tool } = hello
    if (hasOtherView(components, call)) return undefined
    const args = expandResponseFiles(hello.args, cwd, files)
    if (typeof args === 'string' || !usesLto(args, cwd, files) || args.some((arg) => SHOWS_STEPS.test(arg)))
      return undefined
    // `env` would take a path with `=` for a variable.
    if (compiler.includes('=') || !components.table.exists(ENV_PROGRAM) || !components.table.exists(launcherPath))
      return undefined
    if (isRefusedEnvironment(env) || replacesLinker(env) || isProcessPath(env.get('PWD'))) return undefined
    if (privacy.ofJob({ call: { ...call, hello: { ...hello, args } } })) return undefined
    const toolchain = await toolchains.byDriver(compiler, { cwd, env })
    if (toolchain === undefined || toolchains.runsOtherPrograms({ compiler, args, cwd, env })) return undefined
    const { family } = toolchain
    const { mode, asks, sources, linkerInputs } = parseCommandLine(family, args, false)
    const isTest = [...sources.map(({ name }) => name), ...linkerInputs].some((name) => isConfigureTest(name, cwd))
    if (mode !== 'link' || asks || isTest) return undefined
    if (hasSpecsInLibraryPath({ family, toolchain, tool, args, cwd, env }, files)) return undefined
    const split = SPLITTERS[FAMILIES[family].driver.ltoInterface]
    return split(components, { call, toolchain, args, launcherPath, slot })
  }

  return { plan, planOptions, giveUp: (launcher, error) => compilers.giveUp(launcher, error) }
}

/** gcc also optimizes LTO objects if the link has no `-flto`. Projects compile their objects alike, so the first one tells. */
function usesLto(args: readonly string[], cwd: string, files: LtoComponents['files']): boolean {
  const option = args.findLast((arg) => /^-f(?:no-lto$|lto(?:=|$))/.test(arg))
  if (option !== undefined) return option.startsWith('-flto')
  const object = args.find((arg, at) => /^[^-].*\.o$/.test(arg) && args[at - 1] !== '-o')
  const bytes = object === undefined ? undefined : files.read(inFolder(cwd, object), SAMPLE_MAX_BYTES)
  return bytes !== undefined && hasBytecode(bytes)
}

/** Every link reads this much at most, which takes about a millisecond. */
const SAMPLE_MAX_BYTES = 2 * 1024 * 1024
