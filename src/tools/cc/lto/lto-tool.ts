import type { Slot } from '../../../base/async/slots.ts'
import { COMPILER_VARIABLE } from '../../../base/launcher/launcher-constants.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import { isProcessPath } from '../../../base/paths/process-path.ts'
import type { PreparedRun } from '../../../contract/action.ts'
import type { Planned, Split, Tool, Untouched } from '../../../contract/tool.ts'
import { type Call, hasOtherView } from '../../../execution/calls/call.ts'
import type { LauncherConnection } from '../../../execution/calls/launcher-connection.ts'
import { parseCommandLine } from '../calls/command-line.ts'
import { isConfigureTest } from '../calls/configure-test.ts'
import { hasSpecsInLibraryPath, isRefusedEnvironment, replacesLinker } from '../calls/refused-environment.ts'
import { expandResponseFiles } from '../calls/response-file.ts'
import { FAMILIES } from '../families/families.ts'
import type { Family } from '../families/family.ts'
import { compilerTool } from '../plans/compiler-tool.ts'
import { untouched } from '../plans/parsed-compile.ts'
import { splitClangLink } from './clang-link.ts'
import { splitGccLink } from './gcc-link.ts'
import { hasBytecode } from './lto-object.ts'
import type { LtoComponents, SplitLink, Splitter } from './split-link.ts'

const SPLITTERS: Readonly<Record<Family['driver']['ltoInterface'], Splitter>> = {
  'lto-wrapper': splitGccLink,
  distributor: splitClangLink,
}

/** Tells which link an inner call belongs to. */
const LINK_VARIABLE = 'HG_LINK'
const ENV_PROGRAM = '/usr/bin/env'
/** These show the commands of a link, or keep its temporary files. */
const SHOWS_STEPS = /^(?:-v|--verbose|-###|--?save-temps.*|-time.*|-Wl,(?:.*,)?-(?:v|debug|-?plugin-opt=-.*)(?:,.*)?)$/s

/** The compiler tool, extended so that the code generation of links with link-time optimization is distributed and cached. */
export class LtoTool implements Tool {
  readonly #components: LtoComponents
  readonly #compilers: Tool
  readonly #launcherPath: string
  readonly #running = new Map<string, SplitLink>()

  constructor(components: LtoComponents, { launcherPath }: { readonly launcherPath: string }) {
    this.#components = components
    this.#compilers = compilerTool(components)
    this.#launcherPath = launcherPath
  }

  async plan(call: Call): Promise<Planned | Untouched> {
    if (call.env.has(COMPILER_VARIABLE))
      return { ...untouched(call, { reason: 'not-a-compile', light: false }), split: this.#ofInnerCalls }
    const planned = await this.#compilers.plan(call)
    const { light } = planned.kind === 'action' ? planned.policy : planned
    if (light || call.hello.args.includes('-c')) return planned
    return { ...planned, prepareLocalRun: (slot) => this.#begin(call, slot) }
  }

  giveUp(launcher: LauncherConnection, error: unknown): Promise<void> {
    return this.#compilers.giveUp(launcher, error)
  }

  /** The link of an inner call may be unknown: the node was restarted, or the link was killed. */
  readonly #ofInnerCalls: Split = {
    logsParts: true,
    serve: async (inner, run) => {
      const { launcher, hello, env, options } = inner
      const link = this.#running.get(env.get(LINK_VARIABLE) ?? '')
      if (link === undefined) await launcher.become([hello.compiler, ...hello.args])
      // Like the link, its parts may run locally even with `--no-fallback`.
      else await link.serve({ ...inner, options: { ...options, fallback: true } }, run)
      return true
    },
  }

  async #begin(call: Call, slot: Slot): Promise<PreparedRun | undefined> {
    const link = await this.#split(call, slot)
    if (link === undefined) return undefined
    const id = this.#components.random.hex(8)
    this.#running.set(id, link)
    const variables = [`${LINK_VARIABLE}=${id}`, `${COMPILER_VARIABLE}=${link.compiler}`]
    return {
      command: (argv) => [ENV_PROGRAM, ...variables, ...link.command(argv)],
      end: () => {
        this.#running.delete(id)
        return link.end()
      },
    }
  }

  async #split(call: Call, slot: Slot): Promise<SplitLink | undefined> {
    const components = this.#components
    const { files, privacy, toolchains } = components
    const { hello, env } = call
    const { compiler, cwd, tool } = hello
    if (hasOtherView(components, call)) return undefined
    const args = expandResponseFiles(hello.args, cwd, files)
    if (typeof args === 'string' || !usesLto(args, cwd, files) || args.some((arg) => SHOWS_STEPS.test(arg)))
      return undefined
    // `env` would take a path with `=` for a variable.
    if (compiler.includes('=') || !components.table.exists(ENV_PROGRAM) || !components.table.exists(this.#launcherPath))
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
    return SPLITTERS[FAMILIES[family].driver.ltoInterface](components, {
      call,
      toolchain,
      args,
      launcherPath: this.#launcherPath,
      slot,
    })
  }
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
