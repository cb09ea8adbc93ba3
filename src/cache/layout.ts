import type { TreeFile } from '../action/input-tree.ts'
import { asBuffer } from '../base/bytes.ts'
import { sha256 } from '../base/digest.ts'
import { type DirectoriesQuestion, movableDirectories, overlaps } from '../tools/cc/keys/movable-directories.ts'
import { escaped, renamedDependencies } from '../tools/cc/keys/moved-dependencies.ts'
import { renamedDiagnostics } from '../tools/cc/keys/relocated-diagnostics.ts'
import { belowRoot } from '../tools/cc/keys/tree-root.ts'
import { type ActionDescription, actionKey } from './action-key.ts'
import type { CompileResult } from './compile-result.ts'
import { moved, renamed, rewrittenIn, withMovedDiagnostics } from './relocated-result.ts'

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
  const placeholders = directories.map((_, index) => `\0${index}`) // No path contains a NUL.
  const hide = (path: string) => movedPath(path, directories, placeholders)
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
  const [gone, before, after] = [left.map(asLatin1), from.directories.map(asLatin1), to.directories.map(asLatin1)]
  const rename = (name: string) => {
    if (!gone.some((directory) => name.includes(directory))) return name
    const now = movedPath(name, before, after)
    const path = Buffer.from(now, 'latin1').toString()
    // Any other name, such as that of a `#line`, may be text that does not move.
    return now !== name && (to.isInput(path) || to.outputs.includes(path)) ? now : undefined
  }
  const local = renamed(result, (name) => to.outputs[from.outputs.indexOf(name)] ?? name)
  const rewritten = new Map<string, Uint8Array>()
  for (const [name, bytes] of local.outputs) {
    if (!left.some((directory) => [directory, escaped(directory)].some((text) => asBuffer(bytes).includes(text))))
      continue
    const text = name === to.outputs[0] ? undefined : moved(bytes, (rule) => renamedDependencies(rule, rename))
    if (text === undefined) return undefined
    rewritten.set(name, text)
  }
  return withMovedDiagnostics(rewrittenIn(local, rewritten), (text) => renamedDiagnostics(text, gone, rename))
}

function movedPath(path: string, from: readonly string[], to: readonly string[]): string {
  const index = from.findIndex((directory) => belowRoot(path, directory) !== undefined)
  return index === -1 ? path : to[index] + path.slice(from[index]?.length)
}

/** Digests are memoized by identity, so a renamed file is reused. */
function withPath(file: TreeFile, path: string): TreeFile {
  if (path === file.path) return file
  const known = RENAMED.get(file)
  if (known?.path === path) return known
  const copy = { ...file, path }
  RENAMED.set(file, copy)
  return copy
}

const RENAMED = new WeakMap<TreeFile, TreeFile>()

/** One character per byte, as in the texts that are rewritten. */
function asLatin1(text: string): string {
  return Buffer.from(text).toString('latin1')
}
