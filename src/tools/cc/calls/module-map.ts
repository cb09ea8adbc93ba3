import { inFolder } from '../../../base/paths/file-name.ts'
import type { FileReader } from './local-files.ts'

/** The compiled module interfaces (CMIs) of one gcc compile, as its module map names them. */
export interface ModuleFiles {
  /** The CMI that the source produces, if any. */
  readonly exported: string | undefined
  /** All other CMIs of the map. The source may import them. */
  readonly importable: readonly string[]
}

/** Far more than a map of thousands of modules, or any handwritten source. */
const READ_MAX_BYTES = 8 * 1024 * 1024

/** Whether a value of `-fmodule-mapper=` is a plain file, and not a program, socket, pipe, host or part of a file. */
export function isMapFile(value: string): boolean {
  return /^[^|=<:?][^:?]*$/.test(value)
}

export function isModuleInterface(path: string): boolean {
  return path.endsWith('.gcm')
}

/** The CMI that a call writes, going by the files on disk. The input tree checks this again. */
export function exportedInterface(files: FileReader, cwd: string, map: string, source: string): string | undefined {
  const read = (name: string) => files.read(inFolder(cwd, name), READ_MAX_BYTES)
  return moduleFiles(read(map), () => read(source))?.exported
}

/**
 * Divides a map's entries into output and inputs. With a map file, gcc imports and exports only modules that it lists.
 * Undefined if that is unclear, or if the map has header units or another root than the working directory.
 */
export function moduleFiles(
  map: Uint8Array | undefined,
  readSource: () => Uint8Array | undefined,
): ModuleFiles | undefined {
  const entries = map && parseMap(Buffer.from(map).toString())
  if (entries === undefined) return undefined
  if (entries.size === 0) return { exported: undefined, importable: [] }
  const source = readSource()
  const provided = source && providedModules(Buffer.from(source).toString('latin1'))
  if (provided === undefined || provided.length > 1) return undefined
  const [name] = provided
  const exported = name === undefined ? undefined : entries.get(name)
  if (name !== undefined && exported === undefined) return undefined
  return { exported, importable: [...entries.values()].filter((path) => path !== exported) }
}

const NAME = String.raw`[\w.]+(?::[\w.]+)?`
const ENTRY = new RegExp(String.raw`^(${NAME}) ([^\s\0\uFFFD][^\0\uFFFD]*\.gcm)$`)

function parseMap(text: string): ReadonlyMap<string, string> | undefined {
  const [root, ...lines] = text.split('\n')
  if (root !== '$root .' || lines.pop() !== '') return undefined
  const entries = new Map<string, string>()
  for (const line of lines.filter((each) => each !== '')) {
    const [, name, path] = ENTRY.exec(line) ?? []
    if (name === undefined || path === undefined || entries.has(name)) return undefined
    entries.set(name, path)
  }
  return new Set(entries.values()).size === entries.size ? entries : undefined
}

/** A line that may be a module declaration: what precedes the keyword, and what follows it. */
const CANDIDATE = /(^|\*\/|\xef\xbb\xbf)[ \t\v\f\0]*(export[ \t\v\f\0]+)?module\b(.*)/gm
const DECLARATION = new RegExp(String.raw`^[ \t]+(${NAME})[ \t]*;`)
const FRAGMENT = /^[ \t]*(?::[ \t]*private[ \t]*)?;/
/** `module = 1`, `module->name` and the like use an ordinary identifier. */
const EXPRESSION = /^[ \t]*(?:[-=.,()[]|::)/

/**
 * The modules for which a source may write a CMI: interfaces and partitions. A module declaration starts a line of the
 * source itself, and its keywords cannot come from macros. Undefined if a line cannot be classified.
 */
function providedModules(source: string): readonly string[] | undefined {
  if (source.includes('??/')) return undefined // A trigraph can splice lines.
  const names: string[] = []
  const text = source.replace(/\\[ \t\v\f\0]*(?:\r\n?|\n)/g, '')
  for (const [, before, exported, rest = ''] of text.matchAll(CANDIDATE)) {
    // A comment may hide `export`, or end before a declaration on the same line.
    if (before === '*/' || rest.includes('*/')) return undefined
    if (FRAGMENT.test(rest) || EXPRESSION.test(rest)) continue
    const [, name] = DECLARATION.exec(rest) ?? []
    if (name === undefined) return undefined
    if (exported !== undefined || name.includes(':')) names.push(name)
  }
  return names
}
