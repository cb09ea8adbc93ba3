import { basename, dirname, isAbsolute } from 'node:path'
import type { DiagnosticsFormat } from '../../action/diagnostic-format.ts'
import { asBuffer } from '../../base/data/bytes.ts'
import { bytesOf } from '../../base/data/content.ts'
import { ACTION_PRINTED_MAX_BYTES } from '../../base/limits/cache-limits.ts'
import { INPUT_MAX_BYTES } from '../../base/limits/limits.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { isBelow } from '../../base/paths/is-below.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import { type ListedInput, type ListedKey, namesAmong } from '../shared/input-lists.ts'
import type { ObservedAction } from '../shared/observed/observed-action.ts'
import { movedOutputs, movedPath } from '../shared/path-map.ts'
import type { CrateObservation } from './access-rules.ts'
import type { RustcComponents } from './components.ts'
import type { Crate } from './crate.ts'
import { type DepInfo, depInfoAt, parseDepInfo } from './crate-files.ts'
import { withFolders, withPlaceholders } from './crate-folders.ts'
import { debugFilesIn } from './debug-files.ts'
import { listsOnlyUnusedCrates, withoutNotices } from './notices.ts'
import { keyedArguments, keyedEnvironment, originsOf } from './observed-crate.ts'
import { FORMAT_OPTIONS, type Obstacle, type RustcCommand } from './rustc-command.ts'

/** The options that only change the messages. A result without messages serves them all. */
export function messageFormat({ options }: RustcCommand): DiagnosticsFormat {
  return { args: options.flatMap(({ name, args }) => (FORMAT_OPTIONS.includes(name) ? args : [])), env: [] }
}

/** In a stored dependency file, this precedes what rustc prints in every format. No path contains it. */
const BEFORE_STDERR = '\0'

/** A result as the cache holds it: by file name, without notices, and with placeholders in the dependency file. */
export function storedForm({ folders }: Crate, { outputs, stdout, stderr }: CompileResult): CompileResult {
  const messages = withoutNotices(stderr)
  const common = listsOnlyUnusedCrates(messages) ? BEFORE_STDERR + asBuffer(messages).toString() : ''
  const stored = (bytes: Uint8Array) => Buffer.from(withPlaceholders(folders, asBuffer(bytes).toString()) + common)
  const files = [...outputs].map(
    ([path, bytes]) => [basename(path), path.endsWith('.d') ? stored(bytesOf(bytes)) : bytes] as const,
  )
  return { outputs: new Map(files), stdout, stderr: common ? new Uint8Array() : messages }
}

/** The reverse of `storedForm`. */
export function deliveredForm({ command, folders }: Crate, result: CompileResult): CompileResult {
  const [depFile] = command.outputs
  const [listed = '', common] = Buffer.from(bytesOf(result.outputs.get(depFile)) ?? [])
    .toString()
    .split(BEFORE_STDERR)
  const rewritten = new Map([[depFile, Buffer.from(withFolders(folders, listed))]])
  const moved = movedOutputs(result, (name) => `${command.outDir}/${name}`, rewritten)
  const outputs = new Map([...moved.outputs, ...debugFilesIn(command, result.outputs)])
  return { ...moved, outputs, ...(common && { stderr: Buffer.from(common) }) }
}

/** The outputs of a local run that may be executed. Undefined on a file system that says so even of the dependency file. */
export function executablesOf({ table }: RustcComponents, { cwd, command }: Crate): readonly string[] | undefined {
  const names = command.outputs.filter((name) => {
    const stat = table.stat(inFolder(cwd, `${command.outDir}/${name}`))
    return typeof stat === 'object' && (stat.mode & 0o100) !== 0
  })
  return names.includes(command.outputs[0]) ? undefined : names
}

/** A result has no modes if a worker made it, or if an earlier version stored it or passed it on. */
export function modeIn({ executables }: CompileResult, path: string): number {
  return (executables?.includes(basename(path)) ?? !/\.(?:d|rmeta|rlib|a|o|dw[op])$/.test(path)) ? 0o777 : 0o666
}

/** The inputs that a dependency file shows. A module may be `NAME.rs` or `NAME/mod.rs`, but having both is an error. */
export function listedInputs({ cwd }: Crate, { sources, variables }: DepInfo): readonly ListedInput[] {
  const rivals = sources
    .slice(1)
    .map((path) => path.replace(/\/mod\.rs$|\.rs$/, (end) => (end === '.rs' ? '/mod.rs' : '.rs')))
  return [
    ...sources.map((path) => `file:${inFolder(cwd, path)}` as const),
    ...rivals.map((path) => `place:${inFolder(cwd, path)}` as const),
    ...[...variables.keys()].map((name) => `variable:${name}` as const),
  ]
}

/** The key for a result in its stored form, or why it must not be stored. */
export async function identifyCrate(
  components: RustcComponents,
  crate: Crate,
  observed: ObservedAction,
  { result, accesses = [], inputs = [] }: Partial<CrateObservation> & { readonly result: CompileResult },
): Promise<ListedKey | Obstacle> {
  const { call, command, toolchain, folders } = crate
  if (result.stdout.length > ACTION_PRINTED_MAX_BYTES) return { reason: 'input-too-large' }
  const depFile = Buffer.from(bytesOf(result.outputs.get(command.outputs[0])) ?? []).toString()
  const info = parseDepInfo(Buffer.from(withFolders(folders, depFile)))
  const listed = [...listedInputs(crate, info), ...inputs]
  const identity = await observed.identify(accesses, (paths) => {
    const all = [...listed, ...paths]
    components.privacy.ofFilesRead(call, originsOf({ origins: [] }, all))
    return [...listed, ...boundFolders(components, crate, { result, inputs: all, sources: info.sources })]
  })
  if ('reason' in identity)
    return { ...identity, reason: identity.reason === 'inputs-unknown' ? 'input-too-large' : 'inputs-changed' }
  const isSameToolchain = (await components.toolchains.ofProgram(toolchain.driver))?.id === toolchain.id
  return isSameToolchain ? identity : { reason: 'inputs-changed', cause: toolchain.driver }
}

interface Compiled {
  /** In its stored form. */
  readonly result: CompileResult
  readonly inputs: readonly ListedInput[]
  /** As the dependency file lists them. */
  readonly sources: readonly string[]
}

/** The directories on whose real paths a result may depend after all. They become inputs, so that it is not used elsewhere. */
function boundFolders(components: RustcComponents, crate: Crate, compiled: Compiled): readonly ListedInput[] {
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
