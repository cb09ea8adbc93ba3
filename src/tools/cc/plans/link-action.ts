import { bytesOf } from '../../../base/data/content.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import type { ActionKey } from '../../../cache/digest.ts'
import { joinPaths, pathsIn } from '../../../cache/inputs/input-paths.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { unnoted } from '../../../inputs/dependencies.ts'
import { isElf } from '../../../toolchain/formats/elf.ts'
import type { Toolchain, ToolchainId } from '../../../toolchain/toolchain.ts'
import type { CcComponents } from '../components.ts'
import { type ActionDescription, actionKey } from '../keys/action-key.ts'
import type { FileSnapshot, LinkInputs, LinkSnapshot } from '../links/link-inputs.ts'
import { isReplaceable, type LinkInvocation, parseLink } from '../links/link-invocation.ts'
import { linkEnvironment } from '../links/linker-query.ts'
import { isMachO } from '../links/mach-o/debug-map.ts'
import { linksMachO } from '../links/mach-o/mach-o-linkers.ts'

/** A link with its inputs as they were at one moment. */
export interface LinkAction extends LinkSnapshot {
  readonly description: ActionDescription
  readonly key: ActionKey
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
export async function linkAction(
  { toolchains }: CcComponents,
  inputs: LinkInputs,
  call: Call,
  toolchain: Toolchain,
  link: LinkInvocation,
): Promise<LinkAction | undefined> {
  const {
    hello: { compiler, cwd },
    env,
  } = call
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
