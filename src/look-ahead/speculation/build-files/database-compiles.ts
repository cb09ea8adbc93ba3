import { resolve } from 'node:path'
import { parseJson } from '../../../base/data/json.ts'
import { added, fields, list, text } from '../../../base/data/shape.ts'
import type { BuildFileReader, ListedCompile, Steps } from './build-file.ts'
import { compileIn, shellCommands } from './shell-commands.ts'

/** https://clang.llvm.org/docs/JSONCompilationDatabase.html */
const isEntry = fields({
  directory: text,
  command: added(text),
  arguments: added(list(text, Number.POSITIVE_INFINITY)),
})

/** The compiles in the `compile_commands.json` of a directory. None if it is missing or damaged. */
export function* databaseCompiles(reader: BuildFileReader, folder: string): Steps<readonly ListedCompile[]> {
  const entries = parseJson(reader.text(resolve(folder, 'compile_commands.json')) ?? '[]')
  if (!Array.isArray(entries)) return [] // It is only a hint, and the build may be writing it.
  const compiles: ListedCompile[] = []
  const origin = {}
  for (const entry of entries) {
    yield
    if (!isEntry(entry)) continue
    const cwd = resolve(folder, entry.directory)
    const commands = entry.arguments ? [{ cwd, words: entry.arguments }] : shellCommands(entry.command ?? '', cwd)
    for (const compile of commands.flatMap((command) => compileIn(command) ?? []))
      compiles.push(reader.listed(compile, origin))
  }
  return compiles
}
