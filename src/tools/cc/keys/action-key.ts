import { Tree } from '../../../action/tree.ts'
import type { Rename } from '../../../action/tree-files.ts'
import { memoize } from '../../../base/collections/memoize.ts'
import { type Sha256Hex, sha256 } from '../../../base/data/digest.ts'
import { type ActionKey, encodeList } from '../../../cache/digest.ts'
import type { ActionFacts } from '../../../cache/miss-reason.ts'
import { movedPath, movedText } from '../../shared/path-map.ts'
import { hasRandomName, type RandomNames } from '../calls/random-names.ts'

/** Everything that a compile's result depends on. */
export interface ActionDescription extends ActionFacts {
  /** The project's directory, if the key leaves it out. */
  readonly root?: string | undefined
  /** The output files, as the command line names them. */
  readonly outputs?: readonly string[]
  /** The names in a configure test's paths that the key leaves out. */
  readonly randomNames?: RandomNames | undefined
  /** What else the result depends on, such as the driver's decision. These texts count as they are in every directory. */
  readonly facts?: readonly string[] | undefined
  /** Set for kinds of actions whose results an earlier release may have stored wrongly, so that those cannot match. */
  readonly revision?: number | undefined
}

/**
 * The cache key of an action. The order of files, links, directories and variables does not affect it. `otherFiles` is a
 * digest that stands for its files.
 */
export function actionKey(action: ActionDescription, otherFiles?: Sha256Hex): ActionKey {
  const { toolchain, compiler, cwd, args, env, tree, date, usesTimestamp, root } = withoutRandomNames(action)
  const { links, folders } = tree
  const moved = root === undefined ? undefined : withoutRoot(root)
  const relative = (path: string) => moved?.(path) ?? path
  const object = freeName(action)
  const keyArgs =
    root === undefined ? args : args.map((item) => (item === object ? OBJECT : item.replaceAll(root, ROOT)))
  const encoding = root === undefined ? ENCODING : MOVABLE_ENCODING
  const filesDigest = otherFiles ?? Tree.of(tree).digest(usesTimestamp ? 'all' : 'twins', moved)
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

/** The same function for each call with this root, by which trees and files find their digests again. */
export const withoutRoot = memoize((root: string): Rename => {
  const map = [[root, ROOT]] as const
  return (path) => movedPath(path, map)
}, 16)

function withoutRandomNames(action: ActionDescription): ActionDescription {
  const { cwd, args, env, tree, randomNames: names = [] } = action
  if (names.length === 0) return action
  const move = (text: string) => movedText(text, names)
  // Digests are memoized by identity, so all other files stay the same objects.
  const files = tree.files.map((file) => (hasRandomName(file.path, names) ? { ...file, path: move(file.path) } : file))
  const links = tree.links.map(({ path, target }) => ({ path: move(path), target: move(target) }))
  return {
    ...action,
    cwd: move(cwd),
    args: args.map(move),
    env: [...env.map(move), WITH_PLACEHOLDERS],
    tree: { files, links, folders: tree.folders.map(move) },
  }
}

/** Tells a placeholder from a directory that is really called so. */
const WITH_PLACEHOLDERS = 'with placeholders'

/** Whether a replica can derive the same key from a request, which omits clock use, facts, revision and precompiled header origins. */
export function isKeyComputableByReplicas({ date, usesTimestamp, tree, facts, revision }: ActionDescription): boolean {
  if (revision !== undefined || facts !== undefined) return false
  return date === undefined && !usesTimestamp && Tree.of(tree).nonHeaders.every(({ madeBy }) => madeBy === undefined)
}

/** Change this whenever the key derivation changes, so that results of earlier versions cannot match. */
const ENCODING = 'hybridgrid action 1'
/** The version tag for keys that are independent of the project root. */
const MOVABLE_ENCODING = 'hybridgrid movable action 1'

/** A placeholder for the project root. No argument or path can contain a NUL. */
const ROOT = '\0'
/** A placeholder for the object's name, when that does not affect the result. */
const OBJECT = '\0\0'

/**
 * The object's path, if the object is the only output and its content does not depend on that path. A source that is
 * built for several programs then needs only one compile. Dependency files and Windows debug information record the
 * path; the other options that record it already keep a result from moving.
 */
export function freeName({ args, outputs = [], root }: ActionDescription): string | undefined {
  const [name, ...others] = outputs
  if (root === undefined || name === undefined || others.length > 0 || args.some((arg) => DEBUG_INFO.test(arg)))
    return undefined
  return args[args.indexOf('-o') + 1] === name && args.filter((arg) => arg === name).length === 1 ? name : undefined
}

const DEBUG_INFO = /^-g(?!0$)/
