import type { TreeFile } from '../../../action/input-tree.ts'
import { sha256 } from '../../../base/digest.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import { movedOutputs, movedPath } from '../../shared/path-map.ts'
import { type ActionDescription, actionKey } from './action-key.ts'
import { type DirectoriesQuestion, movableDirectories, overlaps } from './movable-directories.ts'
import { movedCompile } from './moved-compile.ts'

/** Where the movable directories of a compile are (tools/cc/keys/movable-directories.ts). */
export interface Layout {
  /** Equal for compiles that differ only in `directories`. No result is stored under it. */
  readonly digest: string
  readonly directories: readonly string[]
  /** The object, then the dependency file. */
  readonly outputs: readonly string[]
  /** Whether the compiler may call one of its inputs by this absolute path. */
  readonly isInput: (path: string) => boolean
}

/** Undefined if none of the action's directories may move. */
export function layoutOf(action: ActionDescription, question: DirectoriesQuestion): Layout | undefined {
  const directories = movableDirectories(question)
  if (directories.length === 0) return undefined
  const { openedPaths } = question
  const { tree, outputs = [] } = action
  const of = sha256([actionKey(action), action.cwd, ...directories, ...action.args].join('\0'))
  const known = DIGESTS.get(openedPaths)
  const digest = known?.of === of ? known.digest : layoutDigest(action, directories, openedPaths())
  DIGESTS.set(openedPaths, { of, digest })
  let inputs: ReadonlySet<string> | undefined
  const isInput = (path: string) => {
    inputs ??= new Set([...openedPaths(), ...tree.files.map((file) => file.path)])
    return inputs.has(path)
  }
  return { digest, directories, outputs, isInput }
}

/** By the scan that a guess and the build's own call have in common. */
const DIGESTS = new WeakMap<DirectoriesQuestion['openedPaths'], { readonly of: string; readonly digest: string }>()

function layoutDigest(action: ActionDescription, directories: readonly string[], opened: readonly string[]): string {
  const { compiler, cwd, args, env, tree } = action
  const placeholders = directories.map((directory, index) => [directory, `\0${index}`] as const) // No path contains a NUL.
  const hide = (path: string) => movedPath(path, placeholders)
  return actionKey({
    ...action,
    root: undefined,
    compiler: hide(compiler),
    cwd: hide(cwd),
    args: args.map((arg) => arg.replace(/\/.*/s, hide)),
    env: [...env, opened.map(hide).join('\0\0')],
    tree: {
      files: tree.files.map((file) => withPath(file, hide(file.path))),
      links: tree.links.map(({ path, target }) => ({ path: hide(path), target })),
      folders: tree.folders.map(hide),
    },
  })
}

/** Converts a result to what the compiler gives in another layout with the same digest. Undefined if that is uncertain. */
export function inLayout(
  result: CompileResult,
  from: Pick<Layout, 'directories' | 'outputs'>,
  to: Layout,
): CompileResult | undefined {
  const left = from.directories.filter((directory, index) => directory !== to.directories[index])
  // If directories trade places, an absolute `#include` finds another file among the same inputs.
  const isReused = (directory: string) =>
    to.directories.some((other, index) => from.directories[index] !== directory && overlaps(directory, other))
  if (left.some(isReused)) return undefined
  const gone = left.map(asLatin1)
  const map = from.directories.map((old, index) => [asLatin1(old), asLatin1(to.directories[index] ?? '')] as const)
  const move = (name: string) => {
    if (!gone.some((directory) => name.includes(directory))) return name
    const now = movedPath(name, map)
    const path = Buffer.from(now, 'latin1').toString()
    // Any other name, such as that of a `#line`, may be text that does not move.
    return now !== name && (to.isInput(path) || to.outputs.includes(path)) ? now : undefined
  }
  const local = movedOutputs(result, (name) => to.outputs[from.outputs.indexOf(name)] ?? name)
  return movedCompile(local, to.outputs, { from: left, path: move })
}

/** Digests are memoized by identity, so a moved file is reused. */
function withPath(file: TreeFile, path: string): TreeFile {
  if (path === file.path) return file
  const known = MOVED.get(file)
  if (known?.path === path) return known
  const copy = { ...file, path }
  MOVED.set(file, copy)
  return copy
}

const MOVED = new WeakMap<TreeFile, TreeFile>()

/** One character per byte, as in the texts that are rewritten. */
function asLatin1(text: string): string {
  return Buffer.from(text).toString('latin1')
}
