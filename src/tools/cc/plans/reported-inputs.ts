import { prerequisites } from '../../../action/make-rule.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { bytesOf } from '../../../base/data/content.ts'
import type { SyncFiles } from '../../../base/files/sync-files.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import { type InputPath, pathsIn } from '../../../cache/inputs/input-check.ts'
import type { CompileInvocation } from '../calls/invocation.ts'

/** The files that a call's own result says the compiler has read: in its dependency file, or its list of dependencies. */
export function reportedIn(
  invocation: CompileInvocation,
  { outputs }: Pick<CompileResult, 'outputs'>,
): readonly string[] {
  const name = isList(invocation) ? invocation.output : invocation.dependency?.path
  return filesOfRule(name === undefined ? undefined : bytesOf(outputs.get(name)))
}

/** Whether a call only lists its dependencies. */
export function isList({ mode, args }: CompileInvocation): boolean {
  return mode === 'dependencies' && (args.includes('-M') || args.includes('-MM'))
}

export function filesOfRule(bytes: Uint8Array | undefined): readonly string[] {
  if (bytes === undefined) return []
  const rule = firstRule(asBuffer(bytes).toString())
  // A target from `-MT` may be any text. In a prerequisite, a space is escaped.
  let at = -1
  for (let next = rule.indexOf(': '); next >= 0; next = rule.indexOf(': ', next + 1)) at = next // Quicker than `lastIndexOf`.
  return at < 0 ? [] : prerequisites(rule.slice(at))
}

/** `-MP` and modules add further rules. */
function firstRule(text: string): string {
  let end = text.indexOf('\n')
  while (end >= 0 && text[text[end - 1] === '\r' ? end - 2 : end - 1] === '\\') end = text.indexOf('\n', end + 1)
  return end < 0 ? text : text.slice(0, end)
}

/** clang's dependency files have a slash for each backslash in a name. */
export function asClangLists(name: string): string {
  return name.replaceAll('\\', '/')
}

/** A make rule cannot spell some names, and its words are then no longer names at all. */
export function hasUnspellableName(files: readonly InputPath[]): boolean {
  return files.some(({ path }) => /[\t-\r]/.test(path))
}

/** The first of these names that leads to none of the known files. */
export function firstUnknown(
  disk: Pick<SyncFiles, 'stat'>,
  cwd: string,
  names: readonly string[],
  known: readonly InputPath[],
): string | undefined {
  if (names.length === 0) return undefined
  const paths = new Set(known.map(({ path }) => path))
  const isUnknown = (name: string) => !paths.has(name) && !paths.has(pathsIn(cwd, [name])[0]?.path ?? '')
  const unknown = names.filter(isUnknown)
  if (unknown.length === 0) return undefined
  for (const { path } of known) if (path.includes('\\')) paths.add(asClangLists(path))
  const spelledOtherwise = unknown.filter(isUnknown)
  if (hasUnspellableName(known)) return undefined
  const byInode = Map.groupBy(known, ({ stat }) => stat?.ino)
  return spelledOtherwise.find((name) => {
    const stat = disk.stat(inFolder(cwd, name))
    return typeof stat !== 'object' || !byInode.get(stat.ino)?.some((file) => file.stat?.dev === stat.dev)
  })
}

/** Whether one of these failed lookups was for a header's name, or for a directory at its beginning. */
export function wasSearched(name: string, probed: readonly InputPath[]): boolean {
  const beginnings = name.split('/').map((_, at, parts) => `/${parts.slice(0, at + 1).join('/')}`)
  return probed.some(({ path }) => beginnings.some((beginning) => path.endsWith(beginning)))
}

/** Matches what line markers name besides files: `<built-in>`, and gcc's working directory. */
export const NO_FILE = /^<.*>$|\/$/
