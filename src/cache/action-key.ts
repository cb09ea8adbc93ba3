import type { InputTree } from '../action/input-tree.ts'
import { sha256 } from '../base/digest.ts'
import type { ToolchainId } from '../toolchain/toolchain.ts'
import { hasRandomName, type RandomNames, withPlaceholders } from '../tools/cc/calls/random-names.ts'
import { freeName } from '../tools/cc/keys/free-name.ts'
import { belowRoot } from '../tools/cc/keys/tree-root.ts'
import type { ActionKey } from './digest.ts'
import { treeFilesDigest } from './tree-files-digest.ts'

/** Everything that a compile's result depends on. */
export interface ActionDescription {
  readonly toolchain: ToolchainId
  /** The compiler as invoked: clang derives its own directories from this path, and g++ implies another language. */
  readonly compiler: string
  readonly cwd: string
  /** The arguments that the compiler runs with, after its name. */
  readonly args: readonly string[]
  /** The environment variables sent with a compile, as `NAME=value`. */
  readonly env: readonly string[]
  /** Absent paths are left out: if one existed, it would be among the files. */
  readonly tree: Pick<InputTree, 'files' | 'links' | 'folders'>
  /** The current date, if the compile may use `__DATE__`. */
  readonly date: string | undefined
  /** Whether the compile may use `__TIMESTAMP__`. */
  readonly usesTimestamp: boolean
  /** The project root, if the result is the same under any other root (tools/cc/keys/movable.ts). */
  readonly root?: string | undefined
  /** The output files, as the command line names them. */
  readonly outputs?: readonly string[]
  /** Whether the files are a linker's inputs rather than a source and its headers. */
  readonly isLink?: boolean
  /** The names in a configure test's paths that the key leaves out. */
  readonly randomNames?: RandomNames | undefined
  /** What else the result depends on, such as the driver's decision. These texts count as they are in every directory. */
  readonly facts?: readonly string[] | undefined
  /** Set for kinds of actions whose results an earlier release may have stored wrongly, so that those cannot match. */
  readonly revision?: number | undefined
}

/** The cache key of an action. The order of files, links, directories and variables does not affect it. */
export function actionKey(action: ActionDescription): ActionKey {
  const {
    toolchain,
    compiler,
    cwd,
    args,
    env,
    tree,
    date,
    usesTimestamp,
    root,
    outputs = [],
  } = withoutRandomNames(action)
  const { files, links, folders } = tree
  const relative = (path: string) => (root === undefined ? path : rootless(path, root))
  const object = freeName({ args, outputs, root })
  const keyArgs =
    root === undefined ? args : args.map((item) => (item === object ? OBJECT : item.replaceAll(root, ROOT)))
  const encoding = root === undefined ? ENCODING : MOVABLE_ENCODING
  const filesDigest = treeFilesDigest(files, usesTimestamp ? 'all' : 'twins', root)
  const text =
    encodeList([encoding, toolchain, compiler, relative(cwd), date ?? '', filesDigest]) +
    encodeList(keyArgs) +
    encodeList([...env].sort()) +
    encodeList(links.map(({ path, target }) => encodeList([relative(path), relative(target)])).sort()) +
    encodeList(folders.map(relative).sort()) +
    (action.revision ?? '') +
    (action.facts === undefined ? '' : ` ${encodeList(action.facts)}`)
  return sha256(text) as ActionKey
}

function withoutRandomNames(action: ActionDescription): ActionDescription {
  const { cwd, args, env, tree, randomNames: names = [] } = action
  if (names.length === 0) return action
  const nameless = (text: string) => withPlaceholders(text, names)
  // Digests are memoized by identity, so all other files stay the same objects.
  const files = tree.files.map((file) =>
    hasRandomName(file.path, names) ? { ...file, path: nameless(file.path) } : file,
  )
  const links = tree.links.map(({ path, target }) => ({ path: nameless(path), target: nameless(target) }))
  return {
    ...action,
    cwd: nameless(cwd),
    args: args.map(nameless),
    env: [...env.map(nameless), WITH_PLACEHOLDERS],
    tree: { files, links, folders: tree.folders.map(nameless) },
  }
}

/** Tells a placeholder from a directory that is really called so. */
const WITH_PLACEHOLDERS = 'with placeholders'

/** Whether a replica can derive the same key from a request, which omits clock use, facts, revision and precompiled header origins. */
export function isKeyComputableByReplicas({ date, usesTimestamp, tree, facts, revision }: ActionDescription): boolean {
  if (revision !== undefined || facts !== undefined) return false
  return date === undefined && !usesTimestamp && tree.files.every(({ madeBy }) => madeBy === undefined)
}

/** Change this whenever the key derivation changes, so that results of earlier versions cannot match. */
const ENCODING = 'hybridgrid action 1'
/** The version tag for keys that are independent of the project root. */
const MOVABLE_ENCODING = 'hybridgrid movable action 1'

/** A placeholder for the project root. No argument or path can contain a NUL. */
const ROOT = '\0'
/** A placeholder for the object's name, when that does not affect the result. */
const OBJECT = '\0\0'

function rootless(path: string, root: string): string {
  const below = belowRoot(path, root)
  return below === undefined ? path : ROOT + below
}

/** Encodes a list unambiguously: the count, then each item prefixed with its length. */
function encodeList(list: readonly string[]): string {
  let text = `${list.length};`
  for (const item of list) text += `${item.length}:${item}`
  return text
}
