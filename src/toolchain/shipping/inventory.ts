import { posix } from 'node:path'
import { isAtOrBelow, isOfMachine } from '../../action/shown-paths.ts'
import { followLinks } from '../../action/tree-links.ts'
import { isSha256 } from '../../base/data/digest.ts'
import { added, cleanText, countUpTo, fields, list, type Shape, type Shaped, word } from '../../base/data/shape.ts'
import { PATH_MAX_BYTES } from '../../base/limits/limits.ts'
import { type AnyToolchain, FAMILY_NAMES, type ToolchainId } from '../toolchain.ts'

/** Files, links and directories of one toolchain, each. Real ones have 15 to 60. Each file is a mount in every sandbox. */
export const INVENTORY_ENTRIES_MAX = 200
/** One file of a toolchain. The largest known, an unstripped `cc1plus`, has 400 MB. */
export const TOOLCHAIN_FILE_MAX_BYTES = 2 ** 30

export type ToolchainFile = Shaped<typeof isToolchainFile>

/** Everything that a Linux compiler needs to run in an empty root, except for headers, which come with each compile. */
export type ToolchainInventory = Shaped<typeof hasInventoryFields>

/** A toolchain at one path. The same compiler in another directory looks for its headers elsewhere. */
export type ToolchainReference = Pick<AnyToolchain, 'id' | 'driver'>

/** A toolchain that a client's builds use, and the optional programs that they have needed. */
export interface UsedToolchain extends ToolchainReference {
  readonly programs: readonly string[]
}

export function referenceKey({ id, driver }: ToolchainReference): string {
  return `${id}${driver}`
}

/** The files that must be stored, one for each digest. */
export function distinctFiles({ files }: Pick<ToolchainInventory, 'files'>): readonly ToolchainFile[] {
  return [...new Map(files.map((file) => [file.digest, file])).values()]
}

export function totalBytes(files: readonly Pick<ToolchainFile, 'bytes'>[]): number {
  return files.reduce((total, { bytes }) => total + bytes, 0)
}

/**
 * Validates an inventory from a peer or from disk. No path may lead through a file or link of the inventory: the sandbox
 * supervisor creates them while it still sees the host's files.
 */
export function isInventory(value: unknown): value is ToolchainInventory {
  if (!hasInventoryFields(value)) return false
  const { files, links, folders, driver } = value
  const taken = new Set([...files, ...links].map(({ path }) => path))
  if (taken.size < files.length + links.length) return false
  if ([...[...taken].map(posix.dirname), ...folders].some((folder) => isAtOrBelow(folder, taken))) return false
  const sizes = new Map(files.map(({ digest, bytes }) => [digest, bytes]))
  if (files.some(({ digest, bytes }) => sizes.get(digest) !== bytes)) return false
  const program = followLinks(driver, new Map(links.map(({ path, target }) => [path, target])))
  return files.some(({ path, optional }) => path === program && optional === undefined)
}

const isLinkTarget: Shape<string> = (value): value is string =>
  cleanText(value) && value !== '' && Buffer.byteLength(value) < PATH_MAX_BYTES

/** Absolute and normalized. Of the machine's own directories, only /etc may hold parts of a toolchain. */
export const isToolchainPath: Shape<string> = (value): value is string =>
  isLinkTarget(value) &&
  value.startsWith('/') &&
  !/\/\.{0,2}(?:\/|$)/.test(value) &&
  (value.startsWith('/etc/') || !isOfMachine(value))

/** PATH and LD_LIBRARY_PATH split at these characters, or expand them. */
const isSearchFolder: Shape<string> = (value): value is string => isToolchainPath(value) && !/[:;$]/.test(value)
const isLabel: Shape<string> = (value): value is string => typeof value === 'string' && /^[\w .+-]{1,64}$/.test(value)
/** gcc has three optional programs. */
export const isProgramList = list(isLabel, 8)
export const isToolchainId: Shape<ToolchainId> = (value): value is ToolchainId => isSha256(value)

const isToolchainFile = fields({
  /** The client's path: absolute, normalized and free of symlinks. */
  path: isToolchainPath,
  digest: isSha256,
  bytes: countUpTo(TOOLCHAIN_FILE_MAX_BYTES),
  /** Its name, if it is a program that workers fetch only when a client needs it. */
  optional: added(isLabel),
})

const hasInventoryFields = fields({
  id: isToolchainId,
  family: added(word(...FAMILY_NAMES)),
  version: isLabel,
  target: isLabel,
  driver: isToolchainPath,
  assemblerFolder: added(isSearchFolder),
  files: list(isToolchainFile, INVENTORY_ENTRIES_MAX),
  /** In a worker's copy, the optional programs that were left out of `files`. */
  omitted: added(list(isLabel, INVENTORY_ENTRIES_MAX)),
  links: list(fields({ path: isToolchainPath, target: isLinkTarget }), INVENTORY_ENTRIES_MAX),
  /** Directories that paths pass through on their way to `..`. */
  folders: list(isToolchainPath, INVENTORY_ENTRIES_MAX),
  /** Where its shared libraries are. Without /proc and ld.so.cache, the loader would not find them all. */
  libraryFolders: list(isSearchFolder, INVENTORY_ENTRIES_MAX),
  /** The digest of the probe's object and diagnostics on the client (inventory-probe.ts). */
  probe: isSha256,
})

/** The part of a client's inventory that a worker keeps: all but the optional programs that nobody needs. */
export function withPrograms(inventory: ToolchainInventory, needed: readonly string[]): ToolchainInventory {
  const omitted = inventory.files.flatMap(({ optional }) => (optional && !needed.includes(optional) ? optional : []))
  const files = inventory.files.filter(({ optional }) => !optional || needed.includes(optional))
  return omitted.length === 0 ? inventory : { ...inventory, files, omitted }
}

/** The optional programs that an inventory has. */
export function programsIn({ files }: ToolchainInventory): readonly string[] {
  return files.flatMap(({ optional }) => optional ?? [])
}

export function omitsAny({ omitted = [] }: ToolchainInventory, needed: readonly string[]): boolean {
  return omitted.some((name) => needed.includes(name))
}
