import { posix } from 'node:path'
import { isInstalled } from '../../../action/shown-paths.ts'
import { INPUT_MAX_BYTES, PROGRAM_FILES_MAX } from '../../../base/limits/limits.ts'
import { absolutePath } from '../../../base/paths/file-name.ts'
import type { ProgramFile, ProgramInputs } from '../../../execution/remote/shipment.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import type { CompilerCall } from '../calls/invocation.ts'
import { isAssembly } from '../calls/source-language.ts'
import { buildSearchPath } from '../includes/build-search-path.ts'
import { environmentFolders } from '../includes/default-search-path.ts'
import { includeOptions } from '../includes/include-options.ts'
import { IncludeScanner } from '../includes/include-scanner.ts'
import { withSymbolIndex } from './archive-index.ts'
import type { ProgramCall } from './program-call.ts'

type ProgramContext = Pick<CompilerCall, 'family' | 'cwd' | 'env'>
type ProgramFiles = ProgramInputs | { readonly refused: string }

interface Search extends ProgramContext {
  readonly table: PathTable
  readonly scanner: IncludeScanner
  readonly pass: number
}

/**
 * Finds the project files that a call reads. System headers and libraries are skipped, since the peer has its own.
 * `refused` explains to the user why they cannot be determined or sent.
 */
export function programFiles(table: PathTable, call: ProgramCall, given: ProgramContext): ProgramFiles {
  const context = { ...given, table, scanner: new IncludeScanner({ files: table }), pass: table.passes.begin() }
  const paths = new Set<string>()
  for (const source of call.sources) {
    const found = includedFiles(call, source, context)
    if (typeof found === 'string') return { refused: found }
    for (const path of found) paths.add(path)
  }
  for (const name of call.inputs) {
    const path = absolutePath(context.cwd, name)
    if (isInstalled(path))
      return { refused: `${name} is a system file of this machine: link the library with \`-l\` instead` }
    paths.add(path)
  }
  for (const path of libraries(table, call, context.cwd)) paths.add(path)
  return readFiles(table, [...paths], context.cwd)
}

function includedFiles(
  { options }: ProgramCall,
  { name, language }: ProgramCall['sources'][number],
  { family, cwd, env, table, scanner, pass }: Search,
): readonly string[] | string {
  if (language === undefined) return `${name} is in a language that cannot be distributed`
  const includes = includeOptions(options)
  const environment = environmentFolders(env, language)
  const searchPath = buildSearchPath({ family, cwd, options: includes, defaults: NO_FOLDERS, environment }, (path) =>
    isInstalled(path) ? undefined : table.folderIdentity(path, pass),
  )
  if (searchPath === undefined) return `${includes.unsupported ?? 'an option'} changes the include search path`
  const { files, unresolved } = scanner.closure({
    family,
    source: name,
    cwd,
    searchPath,
    precompiles: false,
    assembled: isAssembly(language),
    forcedIncludes: includes.forcedIncludes,
    defines: includes.defines,
    reportedIncludes: undefined,
    pass,
  })
  const [source] = files
  if (source === undefined) return `${name} cannot be read`
  if (unresolved !== undefined) return `the headers that ${name} includes cannot be determined (${unresolved})`
  return files.map(({ path }) => path).filter((path) => path === source.path || !isInstalled(path))
}

/** The project's libraries: those named by `-l` that exist in a `-L` directory. */
function libraries(table: PathTable, { options }: ProgramCall, cwd: string): readonly string[] {
  const valuesOf = (name: string) =>
    options.flatMap(({ args: [arg = '', value] }) =>
      arg === name ? (value ?? []) : arg.startsWith(name) ? arg.slice(name.length) : [],
    )
  const folders = valuesOf('-L').map((folder) => absolutePath(cwd, folder))
  return valuesOf('-l').flatMap((name) => {
    const names = name.startsWith(':') ? [name.slice(1)] : [`lib${name}.so`, `lib${name}.a`]
    const candidates = folders.flatMap((folder) => names.map((file) => `${folder}/${file}`))
    return candidates.filter((path) => !isInstalled(path) && table.typeOf(path) === 'file')
  })
}

function readFiles(table: PathTable, paths: readonly string[], cwd: string): ProgramFiles {
  if (paths.length > PROGRAM_FILES_MAX) return { refused: 'reads more files than can be sent' }
  const files: ProgramFile[] = []
  const placed = new Set<string>()
  let left = INPUT_MAX_BYTES
  for (const path of paths) {
    if (placed.has(posix.normalize(path))) continue
    placed.add(posix.normalize(path))
    const bytes = table.read(path, left)
    if (bytes === undefined) return { refused: `${fromFolder(cwd, path)} cannot be read, or is too large to be sent` }
    const sent = withSymbolIndex(bytes)
    left -= sent.length
    files.push({ path: fromFolder(cwd, path), bytes: sent })
  }
  return { files, folders: [...new Set(paths.flatMap((path) => foldersPassed(fromFolder(cwd, path))))] }
}

const NO_FOLDERS = { quote: [], system: [], absent: [] }

function fromFolder(cwd: string, path: string): string {
  return path.startsWith(`${cwd}/`) ? path.slice(cwd.length + 1) : path
}

/** The directories that a path enters and leaves again through `..`. */
function foldersPassed(path: string): readonly string[] {
  const parts = path.split('/')
  return parts.flatMap((part, index) =>
    part === '..' && index > 0 && parts[index - 1] !== '..' ? parts.slice(0, index).join('/') : [],
  )
}
