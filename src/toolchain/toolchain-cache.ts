import { isSha256 } from '../base/data/digest.ts'
import { readJson } from '../base/data/json.ts'
import { added, fields, flag, list, number, type Shape, text, word } from '../base/data/shape.ts'
import { replaceFile } from '../base/files/replace-file.ts'
import { TOOLCHAIN_PATHS_MAX } from '../base/limits/limits.ts'
import { FORMAT_VERSIONS } from '../base/state/format-versions.ts'
import type { ConfigFolder } from './config-folders.ts'
import { type AnyToolchain, FAMILY_NAMES, type ToolchainId } from './toolchain.ts'
import type { FileStamp } from './toolchain-files.ts'
import type { ProgramFromPath, ToolchainDependencies } from './toolchain-kind.ts'

/** The toolchain found at a compiler's path, and the file system state that it depends on. */
export interface KnownToolchain extends ToolchainDependencies {
  readonly path: string
  readonly toolchain: AnyToolchain
}

/** Increment this whenever the inputs to a toolchain's identity change. */
const CACHE_VERSION = FORMAT_VERSIONS['toolchains.json']

/** Loads the saved toolchains; empty if the file is missing or invalid. Check the stamps before using an entry. */
export async function readToolchainCache(file: string): Promise<readonly KnownToolchain[]> {
  const content = await contentOf(file)
  return content?.version === CACHE_VERSION ? toolchainsIn(content.known) : []
}

/** The files of the saved toolchains, whichever version has identified them. */
export async function readToolchainFiles(file: string): Promise<readonly FileStamp[]> {
  return toolchainsIn((await contentOf(file))?.known).flatMap(({ files }) => files)
}

function toolchainsIn(saved: unknown): readonly KnownToolchain[] {
  if (!listOfAll(anything)(saved)) return []
  // Version 0.1 also saved programs that it could not identify.
  const known = saved.filter((each) => !isUnidentified(each))
  return known.every(isKnown) ? known.slice(0, TOOLCHAIN_PATHS_MAX) : []
}

/** Saves the toolchains. Returns false without writing if the file belongs to a later version, which still needs it. */
export async function writeToolchainCache(file: string, known: readonly KnownToolchain[]): Promise<boolean> {
  const version = (await contentOf(file))?.version
  if (number(version) && version > CACHE_VERSION) return false
  await replaceFile(file, JSON.stringify({ version: CACHE_VERSION, known }))
  return true
}

/** Undefined if the file is missing or corrupt, which is harmless because it is only a cache. */
async function contentOf(file: string): Promise<{ readonly version?: unknown; readonly known?: unknown } | undefined> {
  const content = await readJson(file)
  return isContent(content) ? content : undefined
}

const listOfAll = <T>(item: Shape<T>) => list(item, Number.POSITIVE_INFINITY)
const anything = (_value: unknown): _value is unknown => true
const isContent = fields({ version: anything, known: anything })
const isUnidentified = fields({ toolchain: (value: unknown): value is undefined => value === undefined })

const isStamp: Shape<FileStamp> = fields({ path: text, dev: text, ino: text, size: text, mtimeNs: text, ctimeNs: text })

const isToolchain: Shape<AnyToolchain> = fields({
  id: (value): value is ToolchainId => isSha256(value),
  family: added(word(...FAMILY_NAMES)),
  version: text,
  versionScheme: added(word('llvm', 'apple', 'swift')),
  target: text,
  driver: text,
  assemblerFolder: added(text),
  cxx: added(flag),
  configurable: added(flag),
})

const isKnown: Shape<KnownToolchain> = fields({
  path: text,
  toolchain: isToolchain,
  files: (value): value is readonly FileStamp[] => listOfAll(isStamp)(value) && value.length > 0,
  absent: listOfAll(text),
  configFolders: added(listOfAll(fields<ConfigFolder>({ path: text, suffix: added(text), names: listOfAll(text) }))),
  fromPath: listOfAll(fields<ProgramFromPath>({ name: text, file: added(isStamp) })),
})
