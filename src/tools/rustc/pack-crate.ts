import { posix } from 'node:path'
import type { TreeFile } from '../../action/input-tree.ts'
import type { LocalReason } from '../../action/local-reason.ts'
import { sha256 } from '../../base/data/digest.ts'
import { COMPILE_FILES_MAX, ENVIRONMENT_MAX, INPUT_MAX_BYTES, PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { foldersBeforeParents } from '../../base/paths/is-below.ts'
import { slotFor } from '../../execution/calls/suspension.ts'
import type { Packed } from '../../execution/remote/shipment.ts'
import { totalBytes } from '../../toolchain/shipping/inventory.ts'
import type { RustcComponents } from './components.ts'
import type { Crate } from './crate.ts'
import { findAssemblerInput, outputPaths } from './crate.ts'
import { depInfoAt, hashedFile } from './crate-files.ts'
import { listedInputs } from './crate-result.ts'
import type { DepInfo } from './dep-info.ts'
import { parseDepInfo } from './dep-info.ts'
import { generatedSecret } from './generated-secrets.ts'
import { secretAmong } from './secrets.ts'
import { keyedVariables, mayGoToWorker } from './variables.ts'

export interface PackedCrate extends Packed {
  /** What the local rustc listed. The worker's must list the same. */
  readonly depFile: Uint8Array
  /** The files of the tree, by the paths that rustc opens. */
  readonly sent: readonly TreeFile[]
}

/** Makes the request for a library that loads no macro. */
export async function packCrate(components: RustcComponents, crate: Crate): Promise<PackedCrate | LocalReason> {
  const { table, privacy } = components
  const { call, cwd, command, toolchain } = crate
  const { args } = call.hello
  const depFile = await listSources(components, crate)
  if (depFile === undefined) return 'preprocess-failed'
  const info = parseDepInfo(depFile)
  const secret =
    secretAmong(components, crate, listedInputs(crate, info)) ?? generatedSecret(components, crate, info.sources)
  if (secret !== undefined) return 'private-variable'
  if (findAssemblerInput(components, crate, info) !== undefined) return 'assembler-input'
  // Some messages give other advice under cargo.
  const read = ['CARGO', ...info.variables.keys()].flatMap((name) =>
    call.env.has(name) ? `${name}=${call.env.get(name)}` : [],
  )
  const env = [...new Set([...keyedVariables(call.env, command), ...read])]
  if (env.length > ENVIRONMENT_MAX || !env.every(mayGoToWorker)) return 'environment'
  const originals = await inputFiles(components, crate, info)
  if (originals === undefined) return 'extra-input'
  if (originals.length > COMPILE_FILES_MAX / 2 || totalBytes(originals) > INPUT_MAX_BYTES) return 'input-too-large'
  const paths = originals.map(({ path }) => path)
  const isPrivate = privacy.ofJob({ call, action: { command: call.hello, inputs: undefined, origins: paths } })
  if (isPrivate !== undefined) return isPrivate

  // rustc does not resolve the paths of sources, so each goes where its path leads without symbolic links.
  const placed = [...Map.groupBy(originals, ({ path }) => posix.normalize(path))]
  if (placed.some(([, same]) => new Set(same.map(({ digest }) => digest)).size > 1)) return 'extra-input'
  const files = placed.flatMap(([path, [file]]) =>
    file === undefined ? [] : file.path === path ? file : { ...file, path },
  )
  const passed = originals.flatMap(({ path }) => foldersBeforeParents(path))
  const tree = { files, links: [], folders: [...new Set([cwd, command.outDir, ...passed])], absent: [] }
  const contents = (index: number) => {
    const [file] = placed[index]?.[1] ?? []
    const bytes = file && table.read(file.path, file.bytes)
    return bytes && sha256(bytes) === file?.digest ? bytes : undefined
  }
  const early = command.earlyOutput &&
    !call.options.verify && { earlyOutput: `${command.outDir}/${command.earlyOutput}` }
  const request = { tool: 'rustc', toolchain: toolchain.id, args, cwd, env, outputs: outputPaths(command), ...early }
  return { request, shipment: { kind: 'tree', compiler: toolchain.driver, tree, contents }, depFile, sent: originals }
}

/** Has the local rustc expand the crate, which takes about a tenth of a compile. */
async function listSources(
  { clock, temporaryFile, lightSlots, table }: RustcComponents,
  { call: { launcher, times }, command, toolchain }: Crate,
): Promise<Uint8Array | undefined> {
  if (launcher === undefined) return undefined
  const path = temporaryFile('.d')
  const args = command.options.flatMap(({ name, args }) => (name === '--emit' ? [] : args))
  const begun = clock.now()
  launcher.temporary(path)
  const slot = await slotFor(launcher, lightSlots)
  try {
    const argv = [toolchain.driver, ...args, `--emit=dep-info=${path}`]
    const child = await launcher.run({ argv, stdout: 'discard', stderr: 'discard', maxBytes: 0 })
    return child?.exitCode === 0 ? table.read(path, PRINTED_MAX_BYTES) : undefined
  } finally {
    slot.release()
    times.preprocessMs = clock.now() - begun
  }
}

/** rustc also reads the sources of dependencies: to quote them, and to count columns for the panics of code that it inlines. */
async function inputFiles(
  { table }: RustcComponents,
  { cwd, dependencies }: Crate,
  own: DepInfo,
): Promise<readonly TreeFile[] | undefined> {
  const infos = dependencies.depFiles.map((path) => depInfoAt(table, path))
  if (!infos.every((info) => info !== undefined) || infos.some(({ sources }) => sources.length === 0)) return undefined
  const paths = new Set([...[own, ...infos].flatMap(({ sources }) => sources), ...dependencies.files])
  const files = await Promise.all([...paths].map((path) => hashedFile(table, inFolder(cwd, path))))
  return files.every((file) => file !== undefined) ? files : undefined
}
