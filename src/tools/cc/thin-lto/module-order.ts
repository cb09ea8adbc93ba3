import { posix } from 'node:path'
import { listArchive } from '../../../toolchain/formats/archive.ts'
import type { LldCommand } from './lld-command.ts'

/** Paths are relative to the link's working directory. */
export interface ArchiveFiles {
  exists(path: string): boolean
  /** The contents of a thin archive. Undefined for any other file. */
  thinArchive(path: string): Buffer | undefined
}

export interface LinkedModule {
  /** The file that lld names to the distributor. */
  readonly path: string
  /** The linker's input that it is, or is a member of. */
  readonly origin: string
  /** What lld calls it without a distributor. */
  readonly name: string
}

/** lld extracts `dir/x.a(y.o at 104)` to `x.a(y.o at 104).TASK.PID.o`, beside the output. */
const EXTRACTED = /^(.+?)(\(.+ at \d+\))\.\d+\.[0-9A-F]+\.o$/s

/**
 * Sorts a link's modules by the names that lld uses without a distributor. A backend imports from modules in the order of
 * their names, which shows in the object, and with a distributor lld renames members of archives. Undefined if the
 * origin of a module is not certain.
 */
export function inProcessOrder(
  paths: readonly string[],
  command: LldCommand,
  files: ArchiveFiles,
): readonly LinkedModule[] | undefined {
  const given = new Set(command.inputs)
  const inputs = [...new Set([...command.inputs, ...foundArchives(command, files)])]
  const byBaseName = Map.groupBy(inputs, (path) => posix.basename(path))
  let thin: ReadonlyMap<string, readonly Named[]> | undefined

  const candidates = (path: string): readonly Named[] => {
    if (given.has(path)) return [{ origin: path, name: path }]
    const [, archive = '', member] = EXTRACTED.exec(posix.basename(path)) ?? []
    if (member !== undefined)
      return (byBaseName.get(archive) ?? []).map((origin) => ({ origin, name: origin + member }))
    thin ??= Map.groupBy(
      inputs.flatMap((origin) => thinMembers(origin, files.thinArchive(origin))),
      (each) => each.path,
    )
    return thin.get(posix.normalize(path)) ?? []
  }

  const modules: LinkedModule[] = []
  for (const path of paths) {
    const [only, other] = candidates(path)
    if (only === undefined || other !== undefined) return undefined
    modules.push({ ...only, path })
  }
  return modules.sort((a, b) => Buffer.compare(Buffer.from(a.name), Buffer.from(b.name)))
}

type Named = Omit<LinkedModule, 'path'>

/** The archives that `-l` leads to if it leads to no shared library, spelled as lld spells them. */
function foundArchives({ libraries, folders }: LldCommand, files: ArchiveFiles): readonly string[] {
  return libraries.flatMap((library) => {
    const name = library.startsWith(':') ? library.slice(1) : `lib${library}.a`
    const paths = folders.map((folder) => (folder.endsWith('/') ? folder + name : `${folder}/${name}`))
    return paths.find((path) => files.exists(path)) ?? []
  })
}

function thinMembers(origin: string, bytes: Buffer | undefined): readonly LinkedModule[] {
  const { paths = [], headers = [] } =
    (bytes && listArchive((from, to) => bytes.subarray(from, to), bytes.length)) ?? {}
  // The other headers are those of its symbols and of its table of paths.
  const offsets = headers.filter((at) => /^\/\d/.test(bytes?.toString('latin1', at, at + 2) ?? ''))
  return paths.map((stored, index) => ({
    path: posix.isAbsolute(stored) ? posix.normalize(stored) : posix.join(posix.dirname(origin), stored),
    origin,
    name: `${origin}(${posix.basename(stored)} at ${offsets[index]})`,
  }))
}
