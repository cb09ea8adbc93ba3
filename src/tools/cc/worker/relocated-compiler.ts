import { posix } from 'node:path'
import type { InputTree } from '../../../action/input-tree.ts'
import { followLinks } from '../../../action/tree-links.ts'
import { foldersBeforeParents, isBelow } from '../../../base/paths/is-below.ts'
import { parseCompilerName } from '../../../base/programs/compiler-name.ts'
import type { RunnableToolchain } from '../../../contract/worker-rules.ts'
import type { TreeInput } from '../../../protocols/compile.ts'
import { hasFamily } from '../../../toolchain/toolchain.ts'
import { recordsCommandLine } from '../calls/recorded-options.ts'
import { FAMILIES } from '../families/families.ts'

/** The part of a `RunnableToolchain` that depends on where the compiler is. */
export type PlacedToolchain = Pick<RunnableToolchain, 'toolchain' | 'runner' | 'answersTo' | 'partToPlace'>

/** What a request says about its compiler. */
export interface ClientCompiler extends Pick<TreeInput, 'compiler' | 'driver'> {
  readonly args: readonly string[]
  readonly calledAs?: string | undefined
}

/** Makes clang derive its directories from the path that it was started by, not from where that link leads. */
const BY_CALLED_PATH = '-no-canonical-prefixes'

/**
 * Lets an installed clang compile the tree of a client that has the same one in another directory. It is started through
 * a link at the client's path, so it reads the client's built-in headers and names them as the client would.
 * Undefined if the result could differ.
 */
export function relocatedClang(
  installed: PlacedToolchain,
  { compiler, driver = compiler, args, calledAs }: ClientCompiler,
): PlacedToolchain | undefined {
  const { toolchain } = installed
  const path = posix.resolve(compiler)
  const folder = posix.dirname(path)
  if (!hasFamily(toolchain)) return undefined
  if (!FAMILIES[toolchain.family].identity.isSelfContained || toolchain.equivalenceArgs !== undefined) return undefined
  // Unless the client gave that option too, its clang names its directories by their normalized paths.
  const isSpeltAlike = calledAs === undefined ? path === compiler : args.includes(BY_CALLED_PATH)
  if (!isSpeltAlike || posix.dirname(driver) !== folder) return undefined
  if (recordsCommandLine(args) || args.includes('-canonical-prefixes')) return undefined
  const linked = throughLink(installed, compiler, [BY_CALLED_PATH])
  return {
    ...linked,
    partToPlace: (tree) => (isInstalledIn(tree, folder) ? linked.partToPlace(tree, compiler) : undefined),
  }
}

/** Lets an installed compiler serve a client that has it at the same path, but calls it by a link, as in an SDK or a project. */
export function linkedCompiler(
  installed: PlacedToolchain,
  { compiler, driver, args }: ClientCompiler,
): PlacedToolchain | undefined {
  const { toolchain } = installed
  if (driver !== toolchain.driver || toolchain.equivalenceArgs !== undefined) return undefined
  // Under other names clang parses other options, and with that option both compilers read files beside the link.
  const name = posix.basename(compiler)
  if (parseCompilerName(name) === undefined || args.includes(BY_CALLED_PATH)) return undefined
  return posix.isAbsolute(compiler) ? throughLink(installed, compiler, []) : undefined
}

/** Starts the compiler by a link that is placed with the tree, and with `args` before the client's. */
function throughLink(installed: PlacedToolchain, compiler: string, args: readonly string[]): PlacedToolchain {
  const { toolchain, runner } = installed
  const link = { path: posix.normalize(compiler), target: toolchain.driver }
  const passed = foldersBeforeParents(compiler)
  return {
    toolchain,
    answersTo: (name) => name === compiler,
    partToPlace(tree) {
      const part = installed.partToPlace(
        { ...tree, links: [...tree.links, link], folders: [...tree.folders, ...passed] },
        toolchain.driver,
      )
      return part?.links.includes(link) ? part : undefined
    },
    runner: {
      get view() {
        return runner.view
      },
      run(request, signal) {
        const started = { compiler: toolchain.driver, calledAs: request.calledAs ?? compiler }
        return runner.run({ ...request, ...started, args: [...args, ...request.args] }, signal)
      },
    },
  }
}

/**
 * Whether the client's clang has its built-in headers beside `folder`, which shows that the driver is no link to another
 * installation. The tree must have nothing in `folder`, where clang looks for configuration files and programs.
 */
function isInstalledIn({ files, links, folders }: InputTree, folder: string): boolean {
  const targets = new Map(links.map(({ path, target }) => [path, target]))
  if (followLinks(folder, targets) !== folder) return false
  if ([...files, ...links].some(({ path }) => isBelow(path, folder))) return false
  const resources = ['lib', 'lib64'].flatMap((name) => followLinks(`${folder}/../${name}/clang`, targets) ?? [])
  return [...folders, ...targets.keys()].some((path) => resources.some((resource) => isBelow(path, resource)))
}
