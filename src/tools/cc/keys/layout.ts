import { hash } from 'node:crypto'
import { posix } from 'node:path'
import type { TreeFile } from '../../../action/input-tree.ts'
import { Tree } from '../../../action/tree.ts'
import { BUILD_FILES_MAX } from '../../../action/tree-files.ts'
import { lazy, memoize } from '../../../base/collections/memoize.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import { isBelow } from '../../../base/paths/is-below.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import { encodeList } from '../../../cache/digest.ts'
import { movedOutputs, movedPath } from '../../shared/path-map.ts'
import { type ActionDescription, actionKey } from './action-key.ts'
import { movedList } from './include-lists.ts'
import { type DirectoryFacts, prefixMap } from './movable.ts'
import { type CompilePaths, compilePaths, examineDirectories, overlaps } from './movable-directories.ts'
import { movedCompile, type RecordedNames } from './moved-compile.ts'
import { definedMacro, isUnused } from './unused-macros.ts'

/** Where the movable directories of a compile are (movable-directories.ts). */
export interface Layout {
  /** Equal for compiles that differ only in `directories`. No result is stored under it. */
  readonly digest: string
  readonly directories: readonly string[]
  /** The object comes first. */
  readonly outputs: readonly string[]
  /** The MD5 of each list of includes, which clang's debug information may record. */
  readonly checksums?: readonly string[] | undefined
}

/** Undefined if none of the action's directories may move. */
export function layoutOf(
  action: ActionDescription,
  compileFacts: DirectoryFacts,
  paths = compilePaths(compileFacts),
  directories = examineDirectories(compileFacts, paths).movable,
): Layout | undefined {
  if (directories.length === 0) return undefined
  const { compiler, cwd, args, env, tree, outputs = [] } = action
  const { map, hide } = placeholders(directories.join('\0'))
  const hideIn = (arg: string) =>
    prefixMap(arg)
      ? arg.replace(/(?<==)[^=]*/, hide)
      : definedMacro(arg)
        ? arg.replace(/\/[^"]*/, hide)
        : arg.replace(/\/.*/s, (rest) => (hide(rest) === rest || paths.isRelative(arg) ? rest : hide(rest)))
  const hideContents = (file: TreeFile): TreeFile => {
    const list = paths.lists.find((each) => each.file === file)
    if (list) return { ...file, digest: sha256(movedList(list, map)) }
    const made = file.madeBy && compileFacts.layoutOf?.(file)
    return made ? { ...file, madeBy: sha256(encodeList([made.digest, ...made.directories.map(hide)])) } : file
  }
  const names = (recorded: readonly string[], mapped: CompilePaths['debugNames']) =>
    recorded.map((path) => mapped(path).join('\0')).join('\0\0')
  const opened = paths.opened.map(hide)
  // A name such as `build/config.h` leads from one directory into another only as long as both keep their relation.
  const crossings: string[] = []
  compileFacts.openedNames?.().forEach((name, at) => {
    const path = opened[at] ?? ''
    if (name !== '' && !(path.endsWith(name) && path[path.length - name.length - 1] === '/'))
      crossings.push(`${at} ${name}`, hide(paths.opened[at]?.slice(0, -name.length) ?? ''))
  })
  const facts = [
    ...(action.facts ?? []),
    ...crossings,
    // Where `..` leaves a directory, it must lead to the same place.
    ...paths.withParents.flatMap((path) => {
      const [spelt, reached] = [hide(path), hide(posix.normalize(path))]
      return posix.normalize(spelt) === reached ? [] : [spelt, reached]
    }),
    ...(args.some((arg) => arg.includes('-prefix-map=') && prefixMap(arg))
      ? [names(paths.inMacros, paths.macroNames), names(paths.inDebugInfo, paths.debugNames)]
      : []),
  ]
  const own = Tree.of(tree)
  const hidesContents = paths.lists.length > 0 || own.nonHeaders.some(({ madeBy }) => madeBy)
  const files = hidesContents ? Tree.of({ files: tree.files.map(hideContents) }) : own
  const hidden = {
    ...action,
    root: undefined,
    compiler: hide(compiler),
    cwd: hide(cwd),
    args: args.map((arg) => (arg.includes('/') ? hideIn(arg) : arg)),
    env: [...env, opened.join('\0\0')],
    tree: {
      files: [],
      links: tree.links.map(({ path, target }) => ({ path: hide(path), target })),
      folders: tree.folders.map(hide),
    },
    facts: facts.length > 0 ? facts : undefined,
  }
  // A build directory often holds no input, and the files then have the digest that the action's own key has computed.
  const rename = own.directories.some((path) => hide(path) !== path) ? hide : undefined
  const digest = actionKey(hidden, files.digest(action.usesTimestamp ? 'all' : 'twins', rename))
  return { digest, directories, outputs, checksums: paths.lists.map(({ text }) => hash('md5', text)) }
}

/** Converts a result to what the compiler gives in another layout with the same digest. Undefined if that is uncertain. */
export function inLayout(
  result: CompileResult,
  from: Layout,
  to: Layout,
  compileFacts: DirectoryFacts,
): CompileResult | undefined {
  if (from.directories.length !== to.directories.length || from.outputs.length !== to.outputs.length) return undefined
  const left = from.directories.filter((directory, index) => directory !== to.directories[index])
  // If directories trade places, an absolute `#include` finds another file among the same inputs.
  const isReused = (directory: string) =>
    to.directories.some((other, index) => {
      const old = from.directories[index]
      return old !== directory && overlaps(directory, other) && !(old === other && isBelow(directory, other))
    })
  if (left.some(isReused)) return undefined
  const opened = lazy(() => new Set(compileFacts.openedPaths()))
  const real = lazy(() => new Set(compileFacts.tree.files.map(({ path }) => path)))
  const isInput = (path: string) => opened().has(path) || real().has(path)
  const gone = left.map(asLatin1)
  const map = from.directories.map((old, index) => [asLatin1(old), asLatin1(to.directories[index] ?? '')] as const)
  const move = (name: string) => {
    if (!gone.some((directory) => name.includes(directory))) return name
    const now = movedPath(name, map)
    const path = NOT_ASCII.test(now) ? Buffer.from(now, 'latin1').toString() : now
    // Any other name, such as that of a `#line`, may be text that does not move.
    return isInput(inFolder(compileFacts.cwd, path)) || to.outputs.includes(path) ? now : undefined
  }
  const local = movedOutputs(result, (name) => to.outputs[from.outputs.indexOf(name)] ?? name)
  const checksums = from.checksums?.filter((checksum, index) => checksum !== to.checksums?.[index])
  const moved = movedCompile(local, to.outputs, {
    from: left,
    path: move,
    checksums,
    names: compileFacts.invocation.mode === 'object' ? lazy(() => recordedNames(from, to, compileFacts)) : undefined,
    family: compileFacts.invocation.family,
    sharesDebugInfo: compileFacts.sharesDebugInfo && compileFacts.invocation.extraOutputs.length === 0,
  })
  const entered = to.directories.filter((directory, index) => directory !== from.directories[index])
  const macros = compileFacts.invocation.args.filter(
    (arg) => definedMacro(arg) && entered.some((directory) => arg.includes(directory)),
  )
  return moved && macros.every((arg) => isUnused(arg, compileFacts)) ? moved : undefined
}

/** Equal digests imply that both compiles have the same mapped and relative names. */
function recordedNames(from: Layout, to: Layout, compileFacts: DirectoryFacts): RecordedNames {
  const { inMacros, inDebugInfo, macroNames, debugNames, relative } = compilePaths(compileFacts)
  const back = to.directories.map((directory, index) => [directory, from.directories[index] ?? ''] as const)
  const files = [...inMacros, ...compileFacts.tree.files.map(({ path }) => path)]
  return {
    fixed: [...inMacros.flatMap(macroNames), ...inDebugInfo.flatMap(debugNames), ...relative],
    files: [...files, ...files.map(posix.normalize), ...to.outputs].map((path) => movedPath(path, back)),
  }
}

/** Replaces directories by their numbers. A target's sources have the same directories, and share most of their headers. */
const placeholders = memoize((directories: string) => {
  const map = directories.split('\0').map((directory, index) => [directory, `\0${index}`] as const) // No path contains a NUL.
  return { map, hide: memoize((path: string) => movedPath(path, map), BUILD_FILES_MAX) }
}, 4)

const NOT_ASCII = /[\u0080-\u00ff]/

/** One character per byte, as in the texts that are rewritten. */
function asLatin1(text: string): string {
  return Buffer.from(text).toString('latin1')
}
