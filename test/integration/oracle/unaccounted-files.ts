import { existsSync, statSync } from 'node:fs'
import { delimiter, dirname, join, resolve } from 'node:path'
import type { InputTree } from '../../../src/action/input-tree.ts'
import { systemClock } from '../../../src/base/clock.ts'
import { systemSyncFiles } from '../../../src/base/files/system-sync-files.ts'
import { silentLog } from '../../../src/base/log.ts'
import { PathTable } from '../../../src/inputs/path-table.ts'
import { disk } from '../../../src/inputs/reads.ts'
import { Queries } from '../../../src/toolchain/queries.ts'
import { findInPath } from '../../../src/toolchain/toolchain-driver.ts'
import { toolchainProcesses } from '../../../src/toolchain/toolchain-process.ts'
import { ToolchainRegistry } from '../../../src/toolchain/toolchain-registry.ts'
import { parseInvocation } from '../../../src/tools/cc/calls/parse-invocation.ts'
import { Drivers } from '../../../src/tools/cc/toolchain/drivers.ts'
import { ImplicitOptions, searchedPaths } from '../../../src/tools/cc/toolchain/implicit-options.ts'
import { NativeTuning } from '../../../src/tools/cc/toolchain/native-tuning.ts'
import { localOnlyArguments, treeArguments } from '../../../src/tools/cc/trees/tree-arguments.ts'
import { createTreeBuilder } from '../../../src/tools/cc/trees/tree-builder.ts'
import { kindOf } from '../../../src/tools/registry.ts'
import { type TracedCall, type TracedFile, tracedFiles, withoutLinks } from './traced-files.ts'

/** Holds what compilers really touch against what a node knows of their calls. */
export class InputAudit {
  readonly #components = {
    clock: systemClock,
    processes: toolchainProcesses,
    files: disk,
    queries: new Queries({ clock: systemClock }),
  }
  readonly #drivers = new Drivers(this.#components)
  readonly #nativeTuning = new NativeTuning({ ...this.#components, drivers: this.#drivers })
  readonly #implicitOptions = new ImplicitOptions({ ...this.#components, drivers: this.#drivers })
  readonly #trees = createTreeBuilder({
    ...this.#components,
    table: new PathTable({ files: systemSyncFiles(), clock: systemClock }),
    mayBeShown: () => true,
  })
  readonly #toolchains: ToolchainRegistry

  constructor(stateFolder: string) {
    const cacheFile = join(stateFolder, 'toolchains.json')
    this.#toolchains = new ToolchainRegistry({ kindOf, clock: systemClock, log: silentLog }, { cacheFile })
  }

  stop(): Promise<void> {
    return this.#toolchains.stop()
  }

  /**
   * What a call touches beyond its input tree, its outputs and its toolchain's identity. Undefined if its result would not be
   * cached: it stays local, has no tree, or fails.
   */
  async unaccounted(tool: string, given: readonly string[], traced: TracedCall): Promise<TracedFile[] | undefined> {
    const { cwd } = traced
    const env = new Map(Object.entries(traced.env))
    const compiler = tool.includes('/') ? tool : (findInPath(tool, env.get('PATH')?.split(delimiter) ?? []) ?? '')
    // The first answer comes after a time limit, even if the identification goes on.
    await this.#toolchains.byDriver(compiler).then(() => this.#toolchains.flush())
    const toolchain = await this.#toolchains.byDriver(compiler)
    if (toolchain === undefined) throw new Error(`${tool} was not identified`)
    const call = { family: toolchain.family, toolchain, compiler, tool, cwd, env }
    const tuned = await this.#nativeTuning.concrete({ ...call, args: given })
    const args = await this.#implicitOptions.plain({ ...call, args: tuned })
    const parsed = parseInvocation({ ...call, args }, disk)
    const compile = parsed.kind === 'compile' ? parsed : parsed.localOnly
    const invocation = compile && (await this.#implicitOptions.withInputs({ ...call, args }, compile))
    if (invocation?.kind !== 'compile' || this.#toolchains.runsOtherPrograms({ ...call, args })) return undefined
    const isWhole = parsed.kind === 'local'
    const action = isWhole ? localOnlyArguments(invocation) : treeArguments(invocation)
    const links = invocation.mode === 'link'
    const built = await this.#trees.build(invocation, { ...call, outputs: action.outputs, linked: links && isWhole })
    if (built.kind === 'unfit') return undefined
    // Of a call that also links, only the compile is cached.
    const touched = await tracedFiles([compiler, ...(links && !isWhole ? action.args : given)], traced)

    const places = this.#toolchains.pathStatesOf(call) ?? []
    const ofKind = (kind: string) =>
      places.filter((place) => place.startsWith(kind)).map((place) => withoutLinks(place.slice(place.indexOf('/'))))
    const named = [...action.outputs, ...given.flatMap((arg) => (arg.startsWith('@') ? arg.slice(1) : []))]
    const files = new Set([
      ...built.tree.files.map(({ path }) => path),
      ...hardLinksIn(built.tree),
      ...named.map((name) => withoutLinks(resolve(cwd, name))),
      ...ofKind('f'),
    ])
    // A `-B` is dropped only after these paths have been looked at, in every call.
    const underPrefixes = given.flatMap((arg) =>
      arg.startsWith('-B/') ? searchedPaths(arg.slice(2), toolchain.target) : [],
    )
    const absent = new Set([...built.tree.absent, ...ofKind('-'), ...underPrefixes.filter((path) => !existsSync(path))])
    const isAbsent = (path: string): boolean => absent.has(path) || (path !== '/' && isAbsent(dirname(path)))
    const configFolders = ofKind('d')
    return touched?.filter(({ path, use }) => {
      if (files.has(path) || isAbsent(path)) return false
      // A missing directory on the way to a missing file.
      if (use === 'probed' && !existsSync(path) && built.tree.absent.some((each) => each.startsWith(`${path}/`)))
        return false
      if (use === 'probed' && path.endsWith('.cfg') && configFolders.includes(dirname(path))) return false
      // Directories on the way to files have no content of their own, unless they are listed.
      return use === 'listed' || !isFolder(path)
    })
  }
}

/** A tree has the further names of a file as symlinks to the first. */
function hardLinksIn({ files, links }: InputTree): readonly string[] {
  const inode = (path: string) => statSync(path, { throwIfNoEntry: false })?.ino
  return links.flatMap(({ path, target }) => {
    const first = resolve(dirname(path), target)
    return files.some((file) => file.path === first) && inode(first) === inode(path) ? path : []
  })
}

function isFolder(path: string): boolean {
  try {
    return statSync(path).isDirectory()
  } catch {
    return false
  }
}
