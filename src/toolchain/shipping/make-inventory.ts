import { lstatSync, readlinkSync, realpathSync } from 'node:fs'
import { posix } from 'node:path'
import { LINKS_MAX } from '../../base/limits/limits.ts'
import type { PathTable } from '../../inputs/path-table.ts'
import { type LoaderComponents, loadedLibraries } from '../loaded-libraries.ts'
import type { AnyToolchain } from '../toolchain.ts'
import { digestOfFile, type FileStamp, stampFile } from '../toolchain-files.ts'
import type { KindOf } from '../toolchain-kind.ts'
import { isInventory, type ToolchainFile, type ToolchainInventory } from './inventory.ts'
import { probeInstalled } from './inventory-probe.ts'

export interface InventoryComponents extends LoaderComponents {
  readonly kindOf: KindOf
  readonly table: PathTable
  readonly toolchains: { partsOf(toolchain: AnyToolchain): readonly string[] }
}

/** An inventory, and the state of the files that it was made from. */
export interface MadeInventory {
  readonly inventory: ToolchainInventory
  readonly stamps: readonly FileStamp[]
}

/** Lists what an installed Linux compiler needs to run elsewhere. Rejects with the reason if it cannot be shipped. */
export async function makeInventory(components: InventoryComponents, toolchain: AnyToolchain): Promise<MadeInventory> {
  const { id, family, version, target, driver, assemblerFolder } = toolchain
  const kind = components.kindOf(driver)
  const own = [driver, ...components.toolchains.partsOf(toolchain)]
  const parts = [...own, ...(kind.shippedWith?.(toolchain, own) ?? [])]
  const [libraries, probe] = await Promise.all([
    librariesOf(components, parts),
    probeInstalled(components, toolchain, kind.shippingProbes),
  ])
  const found = new FoundPaths()
  for (const path of [...parts, ...libraries.files]) found.add(path)
  const optional = optionalParts(kind.optionalPrograms?.(toolchain) ?? [], parts)

  const stamps: FileStamp[] = []
  const files: ToolchainFile[] = []
  for (const path of found.files) {
    const stamp = stampFile(path)
    if (stamp === undefined) throw new Error(`${path} is not a file`)
    stamps.push(stamp)
    const file = { path, digest: await digestOfFile(components.table, stamp), bytes: Number(stamp.size) }
    files.push(optional.has(path) ? { ...file, optional: optional.get(path) } : file)
  }
  const links = Array.from(found.links, ([path, target]) => ({ path, target }))
  const layout = { files, links, folders: [...found.folders], libraryFolders: libraries.folders }
  const identity = { id, ...(family && { family }), version, target, driver }
  const inventory: unknown = { ...identity, ...(assemblerFolder && { assemblerFolder }), ...layout, probe }
  if (!isInventory(inventory)) throw new Error('it has too many files, or one at a path that a sandbox cannot have')
  return { inventory, stamps }
}

/** The names of the optional programs by their real paths. One that shares its file with another part is required. */
function optionalParts(names: readonly string[], parts: readonly string[]): ReadonlyMap<string, string> {
  const named = parts.map((part) => [realpathSync.native(part), posix.basename(part)] as const)
  const required = new Set(named.flatMap(([path, name]) => (names.includes(name) ? [] : path)))
  return new Map(named.filter(([path]) => !required.has(path)))
}

/** The loaders and shared libraries of the programs among `parts`, and the directories that the libraries are in. */
async function librariesOf(components: LoaderComponents, parts: readonly string[]) {
  const files = new Set<string>()
  const byName = new Map<string, string>()
  const programs = new Set(parts.map((path) => realpathSync.native(path)))
  const loaded = await Promise.all(Array.from(programs, (program) => loadedLibraries(components, program)))
  for (const { loader, libraries } of loaded) {
    if (loader !== undefined) files.add(loader)
    for (const library of libraries) {
      const name = posix.basename(library)
      const other = byName.get(name) ?? library
      // All programs share one search path on the worker.
      if (realpathSync.native(other) !== realpathSync.native(library))
        throw new Error(`its programs load two different libraries named ${name}`)
      byName.set(name, other)
      files.add(library)
    }
  }
  const folders = new Set(Array.from(byName.values(), (library) => realpathSync.native(posix.dirname(library))))
  return { files: [...files], folders: [...folders] }
}

/** Collects files, with every symlink and directory that the paths to them pass through. */
class FoundPaths {
  readonly files = new Set<string>()
  readonly links = new Map<string, string>()
  readonly folders = new Set<string>()

  add(path: string): void {
    const left = path.split('/').reverse()
    let reached = '/'
    for (let followed = 0, name = left.pop(); name !== undefined; name = left.pop()) {
      if (name === '..' && reached !== '/') this.folders.add(reached)
      const next = posix.join(reached, name)
      if (!lstatSync(next).isSymbolicLink()) {
        reached = next
        continue
      }
      followed += 1
      if (followed > LINKS_MAX) throw new Error(`symlinks form a loop at ${path}`)
      const target = readlinkSync(next)
      this.links.set(next, target)
      if (posix.isAbsolute(target)) reached = '/'
      left.push(...target.split('/').reverse())
    }
    this.files.add(reached)
  }
}
