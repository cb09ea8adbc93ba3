import { dirname, isAbsolute } from 'node:path'
import { asBuffer } from '../../base/data/bytes.ts'
import { bytesOf } from '../../base/data/content.ts'
import { INPUT_MAX_BYTES } from '../../base/limits/limits.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { isBelow } from '../../base/paths/is-below.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import { type ListedInput, namesAmong } from '../shared/input-lists.ts'
import { movedPath } from '../shared/path-map.ts'
import type { RustcComponents } from './components.ts'
import type { Crate } from './crate.ts'
import { depInfoAt } from './crate-files.ts'
import { keyedArguments, keyedEnvironment } from './observed-crate.ts'

interface Compiled {
  /** In its stored form. */
  readonly result: CompileResult
  readonly inputs: readonly ListedInput[]
  /** As the dependency file lists them. */
  readonly sources: readonly string[]
}

/** The directories on whose real paths a result may depend after all. They become inputs, so that it is not used elsewhere. */
export function boundFolders(components: RustcComponents, crate: Crate, compiled: Compiled): readonly ListedInput[] {
  const { result, inputs, sources } = compiled
  const { all, remapped } = crate.folders
  const values = namesAmong(inputs, 'variable').map((name) => crate.call.env.get(name))
  const given = Buffer.from([...keyedArguments(crate), ...keyedEnvironment(crate), ...values].join('\0'))
  const contents = [given, ...result.outputs.values(), result.stdout, result.stderr].map((each) =>
    asBuffer(bytesOf(each)),
  )
  const fixed = remapped.length > 0 ? fixedPaths(components, crate, compiled) : []
  return all.flatMap((pair) => {
    const [folder, placeholder] = pair
    const spellings = new Set([folder, components.table.realPath(folder) ?? folder])
    // A crate's hash covers the paths of its sources unless they are remapped, even where no output spells them.
    const paths = remapped.includes(pair) ? fixed : sources
    const isBound =
      paths.some((path) => isBelow(movedPath(path, all), placeholder)) ||
      [...spellings].some((spelling) => contents.some((bytes) => bytes.includes(spelling)))
    return isBound ? (`path:${folder}` as const) : []
  })
}

/** The paths that another user's compile might read in the same place, as with `include_str!("/home/ada/text")`. */
function fixedPaths({ table }: RustcComponents, crate: Crate, { inputs, sources }: Compiled): readonly string[] {
  const { cwd, command, dependencies, folders } = crate
  const absolute = (path: string) => inFolder(cwd, path)
  const own = sources.filter((path) => !isAbsolute(path) || isBelow(path, dirname(command.source)))
  const infos = dependencies.depFiles.map((path) => depInfoAt(table, path))
  const moving = new Set([...own, ...infos.flatMap((info) => info?.sources ?? [])].map(absolute))
  const texts = own.map((path) => table.read(absolute(path), INPUT_MAX_BYTES))
  const isSpelled = (folder: string) => texts.some((text) => text === undefined || text.includes(folder))
  return [
    ...namesAmong(inputs, 'file', 'place').filter((path) => !moving.has(path) && table.typeOf(path) === 'file'),
    ...namesAmong(inputs, 'names', 'entries'),
    ...folders.remapped.map(([folder]) => folder).filter(isSpelled),
  ]
}
