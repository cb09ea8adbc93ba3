import { posix } from 'node:path'
import type { InputTree, TreeLink } from '../../../action/input-tree.ts'
import { inFolder, isPrecompiledName } from '../../../base/file-name.ts'
import { belowRoot } from '../../shared/path-map.ts'
import {
  hasDebugInfo,
  isKnown,
  isMovableKind,
  type MovableQuestion,
  mayResolveRelativePaths,
  namesFiles,
  prefixMap,
} from './movable.ts'

export interface DirectoriesQuestion extends MovableQuestion {
  readonly tree: Pick<InputTree, 'files' | 'folders' | 'links'>
  /** The absolute paths by which the compiler may open its inputs, including `..` and symlinks. */
  readonly openedPaths: () => readonly string[]
}

/**
 * The directories of a compile that may each move by itself, such as those of the source, the build, a dependency and
 * the compiler. As with `movableRoot`, moving one changes only literal occurrences of its path. None contains another.
 */
export function movableDirectories(question: DirectoriesQuestion): readonly string[] {
  const { invocation, cwd, compiler, env, outputs, tree, naming } = question
  const { source, options, mode, args } = invocation
  if (mode !== 'object' || hasDebugInfo(options) || !isMovableKind(question) || posix.resolve(cwd) !== cwd) return []
  if (env.some((variable) => variable.includes('PATH=')) || tree.files.some(({ path }) => isPrecompiledName(path)))
    return []
  const searched = options.flatMap(({ path }) => path ?? [])
  const named = [source, compiler, ...searched]
  const isFile = (path: string) => tree.files.some((file) => file.path === path)
  const candidates = outermost([
    cwd,
    ...[source, ...outputs].map((path) => posix.resolve(cwd, path, '..')),
    ...searched.map((path) => posix.resolve(cwd, path, isFile(path) ? '..' : '.')),
    posix.resolve(cwd, compiler, '../..'),
    ...parentsReached([...[...named, ...outputs].map((path) => inFolder(cwd, path)), ...question.openedPaths()]),
  ])
  const mapped = args.flatMap((arg) => prefixMap(arg)?.from ?? [])
  const usesNames = namesFiles(options, naming)

  return candidates.filter((directory) => {
    const holds = (path: string) => belowRoot(path, directory) !== undefined
    if (!SPELT_LITERALLY.test(directory) || MEANINGFUL.test(directory)) return false
    if (env.some((variable) => variable.includes(directory))) return false
    if ([...named, ...outputs].some((path) => path.startsWith('=') || path.lastIndexOf(directory) > 0)) return false
    if (!options.every((option) => isKnown(option, directory))) return false
    if (mapped.some((from) => directory.startsWith(from) || from.includes(directory))) return false
    if (tree.links.some((link) => mayCross(link, directory))) return false
    if (holds(cwd) && mayResolveRelativePaths(question)) return false
    const hasAbsoluteNames = !holds(cwd) || named.some(holds)
    return !(usesNames && hasAbsoluteNames && tree.files.some(({ path }) => holds(path)))
  })
}

/** Paths in which compilers escape nothing but spaces. */
const SPELT_LITERALLY = /^\/[\p{L}\p{M}\p{N}_/.+@~ -]+$/u
/** The system's directories, and names that clang interprets. */
const MEANINGFUL = /^\/usr(?:\/|$)|\.(?:sdk|framework)/

/** Whether one of two paths is, or lies in, the other. */
export function overlaps(one: string, other: string): boolean {
  return belowRoot(one, other) !== undefined || belowRoot(other, one) !== undefined
}

function outermost(directories: readonly string[]): readonly string[] {
  const all = [...new Set(directories)]
  if (all.includes('/')) return []
  return all.filter((directory) => !all.some((other) => belowRoot(directory, other)))
}

/** Where each `..` leads. Whatever lies below such a directory can only move together. */
function parentsReached(paths: readonly string[]): readonly string[] {
  const prefixes = new Set<string>()
  for (const path of paths) {
    for (let at = path.indexOf('/..'); at !== -1; at = path.indexOf('/..', at + 1)) prefixes.add(path.slice(0, at + 3))
  }
  return [...prefixes].map((prefix) => posix.resolve(prefix))
}

/** Whether a symlink may lead into or out of a directory. */
function mayCross({ path, target }: TreeLink, directory: string): boolean {
  if (belowRoot(path, directory)) return target.startsWith('/') || target.includes('..') || target === '.'
  return overlaps(path, directory) || overlaps(posix.resolve(path, '..', target), directory)
}
