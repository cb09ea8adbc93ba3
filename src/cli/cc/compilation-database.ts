import { existsSync, readFileSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { fields, text } from '../../base/data/shape.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { baseName, withSuffix } from '../../base/paths/file-name.ts'
import { parseCommandLine } from '../../tools/cc/calls/command-line.ts'

interface Compile {
  readonly cwd: string
  readonly source: string
  readonly words: readonly string[]
}

/** An entry of compile_commands.json. Entries written by version 0.2 and by some other tools have no `output`. */
interface Entry {
  readonly directory: string
  readonly file: string
  readonly arguments?: readonly string[]
  readonly output?: unknown
}

/**
 * The entries of a compilation database after a build, one per source and output. An incremental build compiles only
 * some sources, so earlier entries are kept. If their source was compiled again, they are kept only while their output
 * exists; otherwise, entries for temporary objects would pile up.
 */
export function updatedDatabase(database: string, compiles: readonly Compile[]): readonly Entry[] {
  const added = compiles.map(entryFor)
  const compiled = new Set(added.map(sourcePath))
  const kept = earlierEntries(database).filter(
    (entry) => !compiled.has(sourcePath(entry)) || existsSync(outputPath(entry) ?? ''),
  )
  const key = (entry: Entry) => JSON.stringify([sourcePath(entry), outputPath(entry)])
  return [...new Map([...kept, ...added].map((entry) => [key(entry), entry])).values()]
}

function entryFor(compile: Compile): Entry {
  return { directory: compile.cwd, file: compile.source, arguments: compile.words, output: outputOf(compile) }
}

/** Undefined if the output is not a file, or may be named in a response file. */
function outputOf({ source, words: [compiler = '', ...args] }: Compile): string | undefined {
  const { output, mode } = parseCommandLine(baseName(compiler).includes('clang') ? 'clang' : 'gcc', args, false)
  if (output !== undefined || mode === 'preprocess' || args.some((word) => word.startsWith('@'))) return output
  return withSuffix(baseName(source), mode === 'assembly' ? '.s' : '.o')
}

function sourcePath({ directory, file }: Entry): string {
  return resolve(directory, file)
}

function outputPath({ directory, output }: Entry): string | undefined {
  return text(output) ? resolve(directory, output) : undefined
}

const isEntry = fields({ directory: text, file: text })

/** The entries of a compilation database whose sources still exist; none if the file is missing or is something else. */
function earlierEntries(database: string): readonly Entry[] {
  const content: unknown = ifThere(() => statSync(database).isFile() && JSON.parse(readFileSync(database, 'utf8')))
  const entries = Array.isArray(content) ? content.filter(isEntry) : []
  return entries.filter((entry) => existsSync(sourcePath(entry)))
}
