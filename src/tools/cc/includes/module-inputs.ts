import { asBuffer } from '../../../base/data/bytes.ts'
import { absolutePath } from '../../../base/paths/file-name.ts'
import type { FileEntry } from '../../../inputs/entries.ts'
import type { Fact, PathTable } from '../../../inputs/path-table.ts'
import { type BitstreamRecord, bitstreamRecords } from '../../../toolchain/formats/bitstream.ts'
import { isWholeInterface } from '../../../toolchain/formats/outputs.ts'
import type { CompileInvocation, ModuleUse } from '../calls/invocation.ts'
import { isModuleInterface, moduleFiles } from '../calls/module-map.ts'
import type { DirectiveScan } from './directive-scan.ts'
import type { FoundAndMissing } from './include-closure.ts'
import { DIRECTIVES } from './scan-directives.ts'

export interface ModuleQuery {
  readonly use: ModuleUse
  /** The source and the outputs, as the command line names them. */
  readonly source: string
  readonly outputs: readonly string[]
  /** Every absolute path by which the compiler may know an included file. */
  readonly headers: () => readonly string[]
  readonly cwd: string
  readonly pass: number
}

/** With modules, gcc 16 opens this header to see whether it can replace a standard header by its header unit. */
export const STANDARD_HEADER_UNIT = 'bits/stdc++.h'

/** More CMIs than a large project has. An entry is a few paths. */
const INTERFACES_KNOWN_MAX = 8192

/** Where gcc looks for header units if it has no module map. */
const DEFAULT_REPOSITORY = 'gcm.cache'

type Paths = Fact<readonly string[] | null>
const IMPORTS: Paths = { of: (bytes) => directImports(bytes) ?? null, keptMax: INTERFACES_KNOWN_MAX }
const SOURCES: Paths = { of: (bytes) => interfaceSources(bytes) ?? null, keptMax: INTERFACES_KNOWN_MAX }

/**
 * Finds the compiled module interfaces (CMIs) that a compiler may read, and the header units that it must not find.
 * Undefined if they cannot be listed.
 */
export function moduleInputs(table: PathTable, query: ModuleQuery): FoundAndMissing | undefined {
  const { use, headers } = query
  const inputs = use.kind === 'named' ? namedInputs(table, use.imports, query) : []
  const files = use.kind === 'map' ? mappedInputs(table, use.map, query) : inputs
  const units = use.kind === 'named' ? [] : use.kind === 'map' ? headerUnits(headers()) : [DEFAULT_REPOSITORY]
  const missing = units.map((name) => entryOf(table, name, query))
  return files && missing.every(({ state }) => state === 'absent') ? { files, missing } : undefined
}

/** The CMIs of gcc's map and all that they import, which the map may omit. */
function mappedInputs(table: PathTable, map: string, query: ModuleQuery): readonly FileEntry[] | undefined {
  const lookup = (name: string) => entryOf(table, name, query)
  const named = moduleFiles(table.bytes(lookup(map)), () => table.bytes(lookup(query.source)))
  // The outputs were derived from an earlier reading of both files.
  if (named === undefined || named.exported !== query.outputs.find(isModuleInterface)) return undefined
  const names = new Set(named.importable)
  for (const name of names) {
    const imported = name === named.exported ? undefined : table.fact(lookup(name), IMPORTS)
    if (!imported) return undefined
    for (const path of imported) names.add(path)
  }
  return [...names].map(lookup)
}

/** clang's CMIs, and the files that they were built from. */
function namedInputs(
  table: PathTable,
  imports: readonly string[],
  query: ModuleQuery,
): readonly FileEntry[] | undefined {
  const interfaces = imports.map((name) => entryOf(table, name, query))
  const paths = new Set<string>()
  for (const entry of interfaces) {
    const sources = table.fact(entry, SOURCES)
    if (!sources || query.outputs.some((name) => absolutePath(query.cwd, name) === entry.path)) return undefined
    for (const path of sources) paths.add(path)
  }
  const sources = [...paths].map((path) => entryOf(table, path, query))
  const areSelfContained = sources.every((entry) => isSelfContained(table.fact(entry, DIRECTIVES)))
  return areSelfContained ? [...interfaces, ...sources] : undefined
}

function entryOf(table: PathTable, name: string, { cwd, pass }: ModuleQuery): FileEntry {
  return table.lookup(absolutePath(cwd, name), pass)
}

/** The places where gcc looks for a header unit to import instead of including one of `headers`. */
function headerUnits(headers: readonly string[]): readonly string[] {
  // gcc writes `..` as `,,`, and keeps the units of headers with relative paths in the directory `,`.
  return [...new Set([',', ...headers.map((path) => `${path.slice(1).replace(/(?<=\/)\.\.(?=\/)/g, ',,')}.gcm`)])]
}

/** Whether a module's source is readable, and has no inline assembly that may make an importer read a file. */
function isSelfContained(scan: DirectiveScan | undefined): boolean {
  if (scan === undefined || scan.opaque === 'assembler-include') return false
  return scan.requests.every(({ start }) => start !== 'assembler')
}

/**
 * The CMIs that a CMI imports, according to the strings of its section `.gnu.c++.README`. Undefined if it imports a
 * header unit, or has inline assembly that may make an importer's assembler read a file.
 */
export function directImports(bytes: Uint8Array): readonly string[] | undefined {
  const text = asBuffer(bytes).toString('latin1')
  if (!text.includes('\0repository: \0') || /\.inc(?:bin|lude[\s"]|\\)/i.test(text)) return undefined
  const paths: string[] = []
  for (const [, line = ''] of text.matchAll(/\0(?:import|export): ([^\0]*)/g)) {
    const [, path] = /^\w[\w.:]* (.+)$/.exec(Buffer.from(line, 'latin1').toString()) ?? []
    if (path === undefined || !isModuleInterface(path)) return undefined
    paths.push(path)
  }
  return paths
}

/** Whether a compile imports gcc's modules. Its diagnostics may then quote their sources, which are not among its inputs. */
export function importsModules({ files }: { readonly files: readonly { readonly path: string }[] }): boolean {
  return files.some(({ path }) => isModuleInterface(path))
}

/** Whether a compile reads or writes a compiled interface. CMake passes gcc a module map even if it does neither. */
export function exchangesInterfaces(
  { modules, extraOutputs }: Pick<CompileInvocation, 'modules' | 'extraOutputs'>,
  files: readonly { readonly path: string }[],
): boolean {
  if (modules?.kind !== 'map') return modules?.kind === 'named'
  return extraOutputs.some(isModuleInterface) || importsModules({ files })
}

/** Block IDs and record codes of clang's AST files, from `clang/Serialization/ASTBitCodes.h`. */
const CONTROL_BLOCK = 15
const INPUT_FILES_BLOCK = 16
const IMPORT = 2
const INPUT_FILE = 1

/**
 * The source and headers that one of clang's compiled module interfaces was built from. An importer opens them for the
 * columns and checksums of its debug information, and to quote them. Undefined if the interface has an unknown format,
 * or refers to other compiled files by path: header units, precompiled headers and, before clang 18, any import.
 *
 * `clang -module-file-info` cannot be asked instead, because it fails for an interface that imports another.
 */
export function interfaceSources(bytes: Uint8Array): readonly string[] | undefined {
  if (!isWholeInterface(bytes)) return undefined
  const records = bitstreamRecords(bytes, [CONTROL_BLOCK, INPUT_FILES_BLOCK]) ?? []
  const of = (block: number, code: number) => records.filter((each) => each.block === block && each.code === code)
  if (!of(CONTROL_BLOCK, IMPORT).every(importsByName)) return undefined
  const paths = of(INPUT_FILES_BLOCK, INPUT_FILE).flatMap(pathsOf)
  return paths.length > 0 && paths.every((path) => /^\/[^\0\uFFFD]+$/.test(path)) ? paths : undefined
}

function importsByName({ operands, blob }: BitstreamRecord): boolean {
  // Since clang 20, a record per import: kind, location, length of the name, whether it is a named module, and so on.
  if (blob !== undefined) return operands[2] === blob.length && operands[3] === 1
  // Before, one record for all: kind, whether it is a named module, location, length and characters of the name.
  let at = 0
  while (operands[at + 1] === 1) at += 4 + (operands[at + 3] ?? 0)
  return at === operands.length
}

/** The blob has the path that was requested, and then the file's own path if that differs. */
function pathsOf({ operands, blob = new Uint8Array() }: BitstreamRecord): readonly string[] {
  const length = operands.length === INPUT_FILE_OPERANDS ? operands.at(-1) : 0
  const [requested, own] = [blob.subarray(0, length), blob.subarray(length)]
  return (own.length > 0 ? [requested, own] : [requested]).map((path) => Buffer.from(path).toString())
}

/** ID, size, time, four flags, and the length of the requested path. */
const INPUT_FILE_OPERANDS = 8
