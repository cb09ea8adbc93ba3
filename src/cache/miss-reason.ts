import type { InputTree, TreeFile } from '../action/input-tree.ts'
import { added, fields, flag, list, type Shaped, text } from '../base/data/shape.ts'
import type { ToolchainId } from '../toolchain/toolchain.ts'

/** What a tool tells of an action besides its key, so that a miss can be explained. */
export interface ActionFacts {
  readonly toolchain: ToolchainId
  /** The program as invoked, which may derive its directories and its language from this path. */
  readonly compiler: string
  readonly cwd: string
  readonly args: readonly string[]
  /** The variables that count, as `NAME=value`. */
  readonly env: readonly string[]
  /** Absent paths are left out: if one existed, it would be among the files. */
  readonly tree: Pick<InputTree, 'files' | 'links' | 'folders'>
  /** A digest of whatever else it has learned of the file system. */
  readonly pathStates?: string
  /** A digest of its preprocessed text, if it has no input tree. */
  readonly preprocessed?: string
  /** Set if the tree's links and directories are unknown, and so is the order of its headers. */
  readonly hasOnlyFiles?: boolean
  /** Set unless the files are a source and its headers. */
  readonly hasNoHeaders?: boolean
  /** The current date, if the result may depend on it. */
  readonly date?: string | undefined
  /** Whether the result may depend on the files' modification times. */
  readonly usesTimestamp?: boolean
}

/** Why a lookup missed, judged by comparing the action with the previous one for the same build step. */
export type MissReason =
  /** No previous action is known. */
  | { readonly code: 'first-time'; readonly advice?: SharingAdvice }
  /** The same files were compiled in another directory, whose result cannot be shared. */
  | { readonly code: 'other-directory'; readonly advice?: SharingAdvice }
  | { readonly code: 'compiler-changed' }
  /** `change` quotes arguments, which may hold secrets, so only `hg why` on this machine gets it. */
  | { readonly code: 'arguments-changed'; readonly change?: string; readonly advice?: SharingAdvice }
  | { readonly code: 'environment-changed' }
  | { readonly code: 'source-changed' }
  /** Headers were changed, added or removed: the first one's path and the total count. */
  | { readonly code: 'header-changed'; readonly path: string; readonly count: number }
  /** The same for the inputs of a link. */
  | { readonly code: 'input-changed'; readonly path: string; readonly count: number }
  /** The compile uses `__DATE__`. */
  | { readonly code: 'date-changed' }
  /** The same files gave another preprocessed text. */
  | { readonly code: 'text-changed' }
  /** Links or directories differ. */
  | { readonly code: 'paths-changed' }
  /** The same action ran before, but it failed, or its result was not stored, was evicted or was corrupt. */
  | { readonly code: 'expired' }
  /** The result is cached, but its diagnostics are for another terminal or locale. */
  | { readonly code: 'other-words' }

/** Picks the difference between two actions that most likely caused the others. */
export function missReason(before: ActionFacts | undefined, now: ActionFacts): MissReason {
  if (before === undefined) return { code: 'first-time' }
  if (before.toolchain !== now.toolchain || before.compiler !== now.compiler) return { code: 'compiler-changed' }
  if (!isSameList(before.args, now.args))
    return { code: 'arguments-changed', change: changedArguments(before.args, now.args) }
  if (!isSameList(callersEnv(before), callersEnv(now))) return { code: 'environment-changed' }
  const times = Boolean(before.usesTimestamp || now.usesTimestamp)
  const source = now.hasNoHeaders ? undefined : now.tree.files[0]
  if (source !== undefined && !isEqualFile(before.tree.files[0], source, times)) return { code: 'source-changed' }
  const headers = changedFiles(before.tree.files, now.tree.files, times)
  const [path] = headers
  if (path !== undefined)
    return { code: now.hasNoHeaders ? 'input-changed' : 'header-changed', path, count: headers.length }
  if (before.date !== now.date) return { code: 'date-changed' }
  if (before.preprocessed !== now.preprocessed) return { code: 'text-changed' }
  return before.pathStates === now.pathStates && (before.hasOnlyFiles || hasSamePaths(before, now))
    ? { code: 'expired' }
    : { code: 'paths-changed' }
}

/** If a result depends on the date, the node may have added that as a variable for workers. */
function callersEnv({ env, date }: ActionFacts): readonly string[] {
  return env.filter((variable) => date === undefined || !variable.startsWith('SOURCE_DATE_EPOCH=')).sort()
}

const QUOTED_ARGUMENTS_MAX = 3
const QUOTED_MAX_LENGTH = 200

/** Says how two command lines differ. Paths come last, because those of temporary directories often change harmlessly. */
function changedArguments(before: readonly string[], now: readonly string[]): string {
  const onlyIn = (one: readonly string[], other: readonly string[]) => {
    const known = new Set(other)
    const all = one.filter((arg) => !known.has(arg)).sort((a, b) => Number(a.includes('/')) - Number(b.includes('/')))
    const shown = all.slice(0, QUOTED_ARGUMENTS_MAX).map(quoted).join(', ')
    return all.length > QUOTED_ARGUMENTS_MAX ? `${shown} and ${all.length - QUOTED_ARGUMENTS_MAX} more` : shown
  }
  const [gone, fresh] = [onlyIn(before, now), onlyIn(now, before)]
  if (fresh !== '') return gone === '' ? `it now has ${fresh}` : `it now has ${fresh} instead of ${gone}`
  if (gone !== '') return `it no longer has ${gone}`
  const first = now.find((arg, at) => arg !== before[at]) ?? before[now.length] ?? ''
  return `their order or number differs, from ${quoted(first)} on`
}

function quoted(arg: string): string {
  return `\`${arg.length > QUOTED_MAX_LENGTH ? `${arg.slice(0, QUOTED_MAX_LENGTH)}…` : arg}\``
}

/** The paths of changed and added files, in the order of `now`, followed by those of removed files. */
function changedFiles(before: readonly TreeFile[], now: readonly TreeFile[], times: boolean): readonly string[] {
  if (before === now) return []
  const gone = new Map(before.map((file) => [file.path, file]))
  const changed: string[] = []
  for (const file of now) {
    if (!isEqualFile(gone.get(file.path), file, times)) changed.push(file.path)
    gone.delete(file.path)
  }
  return [...changed, ...gone.keys()]
}

function isEqualFile(before: TreeFile | undefined, now: TreeFile, times: boolean): boolean {
  if (before === undefined || before.path !== now.path) return false
  if ((before.madeBy ?? before.digest) !== (now.madeBy ?? now.digest)) return false
  return !times || before.mtimeSeconds === now.mtimeSeconds
}

function hasSamePaths({ tree: before }: ActionFacts, { tree: now }: ActionFacts): boolean {
  const links = ({ links }: ActionFacts['tree']) => links.map(({ path, target }) => `${path}\0${target}`).sort()
  return isSameList(links(before), links(now)) && isSameList(before.folders.toSorted(), now.folders.toSorted())
}

function isSameList(before: readonly string[], now: readonly string[]): boolean {
  return before.length === now.length && before.every((item, at) => item === now[at])
}

/** Enough for a build's own directories and a few dependencies. Each job in the history may have them. */
export const ADVICE_DIRECTORIES_MAX = 4

/** What binds a result to its directories and what to do about it, in the tool's words. */
export const isSharingAdvice = fields({
  why: text,
  remedy: text,
  /** Whether the remedy includes the lines of `hg cache share`. */
  needsRecipe: flag,
  /** Set if the next build will have other directories. */
  isTemporary: added(flag),
  /** The remedy once one of these directories has turned out to be temporary. */
  ifDeleted: added(fields({ directories: list(text, ADVICE_DIRECTORIES_MAX), remedy: text })),
})
export type SharingAdvice = Shaped<typeof isSharingAdvice>
