import { dirname, resolve } from 'node:path'
import { asBuffer } from '../../../base/data/bytes.ts'
import { bytesOf } from '../../../base/data/content.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import type { ActionKey } from '../../../cache/digest.ts'
import { joinPaths, pathsIn } from '../../../cache/inputs/input-check.ts'
import type { DiagnosticsReader } from '../../../contract/action.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { unnoted } from '../../../inputs/dependencies.ts'
import { isElf } from '../../../toolchain/formats/elf.ts'
import type { Toolchain, ToolchainId } from '../../../toolchain/toolchain.ts'
import type { CcComponents, LinkComponents } from '../components.ts'
import { type ActionDescription, actionKey } from '../keys/action-key.ts'
import type { FileSnapshot, LinkInputs, LinkSnapshot } from '../links/link-inputs.ts'
import { isReplaceable, type LinkInvocation, parseLink } from '../links/link-invocation.ts'
import { linkEnvironment } from '../links/linker-query.ts'
import { isMachO, objectTimes, withObjectTimes } from '../links/mach-o/debug-map.ts'
import { DEPENDENCY_INFO_OPTION, dependencyInfoArgs, parseDependencyInfo } from '../links/mach-o/dependency-info.ts'
import { linksMachO, type MachOLink } from '../links/mach-o/mach-o-linkers.ts'
import type { KnownCall } from './concrete-call.ts'

/** A link with its inputs as they were at one moment. */
export interface LinkAction extends LinkSnapshot {
  readonly description: ActionDescription
  readonly key: ActionKey
}

/** A call that only links, on a node that caches links. */
export interface LinkJob extends KnownCall {
  readonly link: LinkInvocation
  readonly links: LinkComponents
}

/** Parses a call that may be a link. `-march=native` is resolved, so that the key names the CPU. */
export async function linkOf(
  { nativeTuning, files }: CcComponents,
  { hello: { compiler, tool, args, cwd }, env }: Call,
  toolchain: Toolchain,
): Promise<LinkInvocation | undefined> {
  const tuned = await nativeTuning.concrete({ toolchain, compiler, args, cwd })
  return parseLink({ family: toolchain.family, toolchain, tool, args: tuned, cwd, env }, files)
}

/** Undefined if the link's outputs may depend on more than is known. */
export async function linkAction({ toolchains }: CcComponents, job: LinkJob): Promise<LinkAction | undefined> {
  const { call, toolchain, link, links } = job
  const { inputs } = links
  const { hello, env } = call
  const { compiler, cwd } = hello
  const { args } = link
  // With LTO, gcc runs the assembler.
  if (!link.isUnderstood || toolchains.runsOtherPrograms({ compiler, args, cwd, env })) return undefined
  const isForApple = linksMachO(toolchain.target, args)
  if (isForApple && link.isTest) return undefined // It takes less time than asking the driver about it.
  const found = await (isForApple
    ? inputs.ofMachOLink({ compiler, args, cwd, env })
    : inputs.ofLink({ toolchain: toolchain.id, compiler, invocation: { args }, cwd, env }))
  const responses = inputs.ofFiles(cwd, link.responseFiles)
  if (found === undefined || responses === undefined || found.outputs[0] !== link.output) return undefined
  const description: ActionDescription = {
    toolchain: sha256(`link 1 ${toolchain.id} ${found.programs}`) as ToolchainId,
    compiler,
    cwd,
    args,
    // PATH counts through the programs that it leads to.
    env: [
      linkEnvironment({ get: (name) => (name === 'PATH' ? '' : env.get(name)) }),
      ...variables(env, RECORDED),
      ...jobserverOf(link, call),
    ],
    tree: { files: found.files, links: [], folders: [] },
    hasNoHeaders: true,
    ...(found.settings !== undefined && { facts: [found.settings] }),
  }
  const paths = joinPaths(found.paths, responses.paths, { probed: pathsIn(cwd, [compiler]) })
  return { ...found, paths, description, key: actionKey(description) }
}

/** A link that prints. Its messages depend on the locale, and on the sources that they quote. */
export function withMessages(
  { description }: LinkAction,
  { env }: Call,
  quoted: FileSnapshot['files'],
): ActionDescription {
  const { tree } = description
  return {
    ...description,
    env: [...description.env, 'prints', ...variables(env, LOCALE)],
    tree: { ...tree, files: [...tree.files, ...quoted] },
  }
}

/** Variables that LTO may write into the output. */
const RECORDED = ['PWD', 'SOURCE_DATE_EPOCH', 'NIX_STORE']
const LOCALE = ['LANG', 'LANGUAGE', 'LC_ALL', 'LC_CTYPE', 'LC_MESSAGES', 'GCC_COLORS']

function variables(env: ReadonlyMap<string, string>, names: readonly string[]): readonly string[] {
  return names.flatMap((name) => (env.has(name) ? [`${name}=${env.get(name)}`] : []))
}

/** Unless it is told how many jobs to run, gcc warns if it finds LTO objects and no jobserver. */
function jobserverOf({ args }: LinkInvocation, { hello, env }: Call): readonly string[] {
  const hasJobCount = /^-flto=(?!jobserver)/.test(args.findLast((arg) => /^-flto(?:=|$)/.test(arg)) ?? '')
  const [named] = hasJobCount ? [] : (/--jobserver-(?:auth|fds)=(?:fifo|-)?/.exec(env.get('MAKEFLAGS') ?? '') ?? [])
  return named === undefined ? [] : [named, hello.jobserverIsClosed ? 'closed' : 'open']
}

/** Linkers replace their main output, unless it is empty: then some write into it, and it keeps its permissions. */
export function mayWrite({ files, table }: CcComponents, cwd: string, outputs: readonly string[]): boolean {
  const existing = unnoted(() => table.stat(inFolder(cwd, outputs[0] ?? ''))) // Launchers leave empty files to the node.
  const isEmpty = typeof existing === 'object' && existing.size === 0
  return (
    !isEmpty && new Set(outputs).size === outputs.length && outputs.every((name) => isReplaceable(files, cwd, name))
  )
}

/** Whether a hit would leave the same files. Other formats than ELF and Mach-O hold the time, or come with further files. */
export function isDeliverable(
  { table }: CcComponents,
  { hello }: Call,
  action: LinkAction,
  { outputs }: CompileResult,
): boolean {
  const [output = ''] = action.outputs
  const stat = table.stat(inFolder(hello.cwd, output))
  const isExecutable = typeof stat === 'object' && (stat.mode & 0o7777) === (0o777 & ~hello.umask)
  const head = Buffer.from(bytesOf(outputs.get(output))?.subarray(0, 64) ?? [])
  return isExecutable && (action.machO ? isMachO(head) : isElf(head)) && outputs.size === action.outputs.length
}

/** lld repeats a library's path for each library that it re-exports. */
const REPORT_MAX_BYTES = 16 * 1024 * 1024
/** What a linker can find by itself. The object that LTO made, which is always gone, is none of these. */
const LIBRARY = /\.(?:a|dylib|tbd|so)$|\.framework\//

/**
 * A Mach-O link. Its linker reports the inputs only while it links, so the key has two steps: the command and the files
 * that it names lead to the paths that were reported last time, and the files at those paths lead to the result.
 */
export class ReportedLink {
  /** Where the linker writes its report. */
  readonly path: string
  /** Whether the linker has passed its probe; a promise while that runs. */
  readonly verdict: boolean | Promise<boolean>
  readonly #components: CcComponents
  readonly #inputs: LinkInputs
  readonly #link: MachOLink
  readonly #cwd: string

  constructor(components: CcComponents, links: LinkComponents, link: MachOLink, cwd: string) {
    this.#components = components
    this.#inputs = links.inputs
    this.#link = link
    this.#cwd = cwd
    this.path = components.temporaryFile('.dat')
    this.verdict = links.verdicts.of(link)
  }

  get args(): readonly string[] {
    return dependencyInfoArgs(this.path)
  }

  /**
   * The paths that the link has read or tried. Undefined unless it reported them, and wrote only its output. A library that
   * it read but that does not exist is an install name, unless its directory has changed: `folders` lists those.
   */
  report(): { readonly paths: readonly string[]; readonly folders: readonly string[] } | undefined {
    const bytes = this.#components.table.read(this.path, REPORT_MAX_BYTES)
    const report = bytes && parseDependencyInfo(bytes)
    if (report?.outputs.length !== 1) return undefined
    // lld also lists the members of archives, by names that unrelated objects may have.
    const members = this.#inputs.membersOf(this.#cwd, report.inputs)
    const named = new Set(this.#link.command.files)
    const read = report.inputs.filter((path) => named.has(path) || !members.has(path))
    const { table } = this.#components
    const libraries = read.filter((path) => LIBRARY.test(path)).map((path) => resolve(this.#cwd, path))
    const folders = new Set(libraries.filter((path) => table.stat(path) === undefined).map(dirname))
    return { paths: [...new Set([...read, ...report.missing])].sort(), folders: [...folders] }
  }

  /** The action with the files that are at `paths` now. */
  completed(named: LinkAction, paths: readonly string[]): LinkAction | undefined {
    const found = this.#inputs.ofPaths(this.#cwd, paths)
    if (found === undefined) return undefined
    const { tree, env } = named.description
    const files = [...new Map([...tree.files, ...found.files].map((file) => [file.path, file])).values()]
    const description = {
      ...named.description,
      env: [...env, `reported ${sha256(JSON.stringify(paths))}`],
      tree: { ...tree, files },
    }
    return {
      ...named,
      files,
      paths: joinPaths(named.paths, found.paths),
      isComplete: async () => (await named.isComplete()) && found.isComplete(),
      description,
      key: actionKey(description),
    }
  }

  /** The result with the objects' present times in its debug map; `result` itself if it has them. */
  refreshed(result: CompileResult): CompileResult | undefined {
    const { output } = this.#link.command
    const before = asBuffer(bytesOf(result.outputs.get(output)) ?? new Uint8Array())
    const after = withObjectTimes(before, objectTimes(this.#components.table, this.#cwd))
    if (after === before) return result
    const { stored: _files, ...rest } = result
    return after && { ...rest, outputs: new Map([[output, after]]) }
  }

  /** Makes the link run again as it was typed if our option may have caused its messages, or its failure. */
  guarded<Reader extends DiagnosticsReader>(reader: Reader): Reader {
    const showOwn = async (stderr: Uint8Array) => {
      const text = Buffer.from(stderr).toString()
      const isBlamed = text.includes(DEPENDENCY_INFO_OPTION) || text.includes(this.path)
      const mayBeUnknown = this.verdict !== true && this.#components.table.stat(this.path) === undefined
      return isBlamed || (mayBeUnknown && text !== '') ? undefined : reader.showOwn(stderr)
    }
    return { ...reader, showOwn }
  }
}
