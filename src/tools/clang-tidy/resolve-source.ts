import { dirname } from 'node:path'
import type { LocalReason } from '../../action/local-reason.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import type { Call } from '../../execution/calls/call.ts'
import type { Toolchain } from '../../toolchain/toolchain.ts'
import { expandResponseFiles } from '../cc/calls/response-file.ts'
import { type CompilationDatabase, findDatabase } from './compilation-database.ts'
import { compileOf, type TidyAction, type TidyCommand, type TidyCompile } from './tidy-action.ts'
import type { TidyConfig } from './tidy-config.ts'
import { configOf, type TidyComponents } from './tidy-queries.ts'

/** What clang-tidy will do for one source of a call. */
export interface ResolvedSource {
  readonly action: TidyAction
  readonly config: TidyConfig
  readonly compile: TidyCompile
  readonly database: CompilationDatabase | undefined
  /** The paths of the entry's `@file`s. The action has their contents instead. */
  readonly responseFiles: readonly string[]
}

/** Finds a source's entry in the database and its configuration. Returns a reason if its inputs cannot be listed. */
export async function resolveSource(
  components: TidyComponents,
  { hello: { cwd }, env }: Call,
  toolchain: Toolchain,
  { options, sources: [first = ''], buildPath, flags }: TidyCommand,
  source: string,
): Promise<ResolvedSource | LocalReason> {
  const { files, table } = components
  const start = buildPath === undefined ? dirname(inFolder(cwd, first)) : inFolder(cwd, buildPath)
  const database = flags ? undefined : findDatabase(table, start)
  // Without an entry, clang-tidy infers the flags from other entries. With several, it checks the source once for each.
  const [listed, another] = database?.entriesOf(inFolder(cwd, source)) ?? []
  const responseFiles: string[] = []
  const expanded = listed ? expandResponseFiles(listed.arguments, listed.directory, files, responseFiles) : []
  if (typeof expanded === 'string') return expanded
  const entry = listed && { ...listed, arguments: expanded }
  const action = flags ? { options, source, flags } : entry && !another ? { options, source, entry } : undefined
  if (action === undefined) return 'no-database-entry'
  const config = await configOf(components, toolchain, action, cwd)
  if (config === undefined) return 'tidy-config'
  const compile = compileOf(action, { toolchain, config, cwd, env }, files)
  return typeof compile === 'string' ? compile : { action, config, compile, database, responseFiles }
}

/** How one file of a call with several is checked. */
export interface CheckedFile extends Pick<ResolvedSource, 'config' | 'database'> {
  readonly action: Pick<TidyAction, 'source' | 'flags'>
  /** Its compile, or all those that clang-tidy could infer its flags from. */
  readonly compiles: readonly TidyCompile[]
}

/** Resolves the files of a call. One without an entry, such as a header, is checked locally while the others are cached. */
export async function resolveFiles(
  components: TidyComponents,
  call: Call,
  toolchain: Toolchain,
  command: TidyCommand,
): Promise<readonly CheckedFile[] | LocalReason> {
  const { files } = components
  const { cwd } = call.hello
  const { options, sources } = command
  const resolved = new Map<string, ResolvedSource>()
  for (const source of sources) {
    const found = await resolveSource(components, call, toolchain, command, source)
    if (typeof found === 'object') resolved.set(source, found)
    else if (found !== 'no-database-entry') return found
  }
  const [first] = resolved.values()
  let models: readonly (TidyCompile | LocalReason)[] | undefined
  const checked: CheckedFile[] = []
  for (const source of sources) {
    const own = resolved.get(source)
    if (own !== undefined) {
      checked.push({ ...own, compiles: [own.compile] })
      continue
    }
    const database = first?.database
    if (database === undefined || database.entriesOf(inFolder(cwd, source)).length > 0) return 'no-database-entry'
    const config = await configOf(components, toolchain, { options, source, flags: [] }, cwd)
    if (config === undefined) return 'tidy-config'
    models ??= database.sources
      .flatMap(database.entriesOf)
      .map((entry) =>
        compileOf({ options, source: entry.file, entry }, { toolchain, config, cwd, env: call.env }, files),
      )
    if (!models.every((compile) => typeof compile === 'object')) return 'no-database-entry'
    checked.push({ action: { source }, config, database, compiles: models })
  }
  return checked
}
