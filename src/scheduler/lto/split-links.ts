import { existsSync } from 'node:fs'
import type { Slot } from '../../base/slots.ts'
import { parseCommandLine } from '../../compiler/calls/command-line.ts'
import { isConfigureTest } from '../../compiler/calls/configure-test.ts'
import { inFolder } from '../../compiler/calls/file-name.ts'
import {
  hasSpecsInLibraryPath,
  isRefusedEnvironment,
  replacesLinker,
} from '../../compiler/calls/refused-environment.ts'
import { expandResponseFiles } from '../../compiler/calls/response-file.ts'
import { FAMILIES } from '../../compiler/families/families.ts'
import type { Family } from '../../compiler/families/family.ts'
import { hasBytecode } from '../../compiler/lto/lto-object.ts'
import type { Call } from '../execution/call.ts'
import type { LocalLink, LocalLinks } from '../execution/local-links.ts'
import { hasOtherView } from '../tools/other-view.ts'
import { splitClangLink } from './clang-link.ts'
import { splitGccLink } from './gcc-link.ts'
import type { LauncherCall, LinkComponents, RunJob, SplitLink, Splitter } from './split-link.ts'

const SPLITTERS: Readonly<Record<Family['driver']['ltoInterface'], Splitter>> = {
  'lto-wrapper': splitGccLink,
  distributor: splitClangLink,
}

/** Tells which link a stand-in belongs to. */
const LINK_VARIABLE = 'HG_LINK'
/** Makes the launcher a stand-in for this program. Mirrored in call.c. */
const COMPILER_VARIABLE = 'HG_LINK_COMPILER'
const ENV_PROGRAM = '/usr/bin/env'
/** These show the commands of a link, or keep its temporary files. */
const SHOWS_STEPS = /^(?:-v|--verbose|-###|--?save-temps.*|-time.*|-Wl,(?:.*,)?-(?:v|debug|-?plugin-opt=-.*)(?:,.*)?)$/s

/** The links with link-time optimization that are running, whose code generation is distributed and cached. */
export class SplitLinks implements LocalLinks {
  readonly #components: LinkComponents
  readonly #standIn: string
  readonly #running = new Map<string, SplitLink>()

  constructor(components: LinkComponents, { standIn }: { readonly standIn: string }) {
    this.#components = components
    this.#standIn = standIn
  }

  async begin(call: Call, slot: Slot): Promise<LocalLink | undefined> {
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

  /** Whether a call comes from within a split link. */
  isStandIn({ env }: Call): boolean {
    return env.has(COMPILER_VARIABLE)
  }

  /** Serves a stand-in. Its link may be unknown: the node was restarted, or the link was killed. */
  async serve(standIn: LauncherCall, run: RunJob): Promise<void> {
    const { launcher, hello, env } = standIn
    const link = this.#running.get(env.get(LINK_VARIABLE) ?? '')
    await (link === undefined ? launcher.become([hello.compiler, ...hello.args]) : link.serve(standIn, run))
  }

  async #split(call: Call, slot: Slot): Promise<SplitLink | undefined> {
    const components = this.#components
    const { files, privacy, toolchains } = components
    const { hello, env } = call
    const { compiler, cwd, tool } = hello
    if (hello.args.includes('-c') || this.isStandIn(call) || hasOtherView(components, call)) return undefined
    const args = expandResponseFiles(hello.args, cwd, files)
    if (typeof args === 'string' || !usesLto(args, cwd, files) || args.some((arg) => SHOWS_STEPS.test(arg)))
      return undefined
    // `env` would take a path with `=` for a variable.
    if (compiler.includes('=') || !existsSync(ENV_PROGRAM) || !existsSync(this.#standIn)) return undefined
    if (isRefusedEnvironment(env) || replacesLinker(env)) return undefined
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
      standIn: this.#standIn,
      slot,
    })
  }
}

/** gcc also optimizes LTO objects if the link has no `-flto`. Projects compile their objects alike, so the first one tells. */
function usesLto(args: readonly string[], cwd: string, files: LinkComponents['files']): boolean {
  const option = args.findLast((arg) => /^-f(?:no-lto$|lto(?:=|$))/.test(arg))
  if (option !== undefined) return option.startsWith('-flto')
  const object = args.find((arg, at) => /^[^-].*\.o$/.test(arg) && args[at - 1] !== '-o')
  const bytes = object === undefined ? undefined : files.read(inFolder(cwd, object), SAMPLE_MAX_BYTES)
  return bytes !== undefined && hasBytecode(bytes)
}

/** Every link reads this much at most, which takes about a millisecond. */
const SAMPLE_MAX_BYTES = 2 * 1024 * 1024
