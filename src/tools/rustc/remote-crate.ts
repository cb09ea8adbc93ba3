import { posix } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { TreeFile } from '../../action/input-tree.ts'
import type { LocalReason } from '../../action/local-reason.ts'
import { lazy } from '../../base/collections/memoize.ts'
import { asBuffer } from '../../base/data/bytes.ts'
import { bytesOf, loaded } from '../../base/data/content.ts'
import { sha256 } from '../../base/data/digest.ts'
import { COMPILE_FILES_MAX, ENVIRONMENT_MAX, INPUT_MAX_BYTES, PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { foldersBeforeParents } from '../../base/paths/is-below.ts'
import type { RemotePlan } from '../../contract/action.ts'
import { slotFor } from '../../execution/calls/suspension.ts'
import type { Packed } from '../../execution/remote/shipment.ts'
import { readArchive } from '../../toolchain/formats/archive.ts'
import { totalBytes } from '../../toolchain/shipping/inventory.ts'
import type { ObservedAction } from '../shared/observed/observed-action.ts'
import type { RustcComponents } from './components.ts'
import { type Crate, findAssemblerInput, outputPaths } from './crate.ts'
import { type DepInfo, depInfoAt, hashedFile, parseDepInfo } from './crate-files.ts'
import { identifyCrate, listedInputs, storedForm } from './crate-result.ts'
import { metadataNotice, quietCommand } from './notices.ts'
import { generatedSecret, secretAmong } from './secrets.ts'
import { keyedVariables, mayGoToWorker } from './variables.ts'

interface RemoteCrate extends RemotePlan {
  /** Whether cargo has been told of the metadata. */
  isAnnounced(): boolean
}

/** Compiles a library on a peer. Its metadata is delivered first, so that cargo can start the crates that depend on it. */
export function remoteCrate(components: RustcComponents, crate: Crate, observed: ObservedAction): RemoteCrate {
  const { call, command, toolchain } = crate
  const { launcher } = call
  const [depFile = ''] = outputPaths(command)
  let packed: PackedCrate | undefined
  let announced: Uint8Array | undefined
  return {
    isAnnounced: () => announced !== undefined,
    constraints() {
      components.toolchainsInUse?.note(toolchain)
      return {}
    },
    prepare: lazy(async () => {
      observed.watchInputs()
      const made = await packCrate(components, crate)
      if (typeof made === 'string') return made
      packed = made
      return undefined
    }),
    actionFor(action) {
      const { request, shipment } = packed ?? {}
      const outputs = request?.outputs.map((path) => ({ path, kind: 'optional' }) as const) ?? []
      return request ? { ...action, command: request, inputs: shipment, outputs } : undefined
    },
    async onEarlyOutput(metadata) {
      if (announced !== undefined || !isMetadata(metadata)) return
      announced = metadata
      const path = `${command.outDir}/${command.earlyOutput}`
      await launcher?.write(path, 0o666, metadata)
      // The requests of dependent crates are made from this.
      await launcher?.write(depFile, 0o666, packed?.depFile ?? new Uint8Array())
      launcher?.commit()
      launcher?.print('stderr', metadataNotice(path))
      launcher?.flush?.(quietCommand(launcher.hello, path))
    },
    async accept(answer) {
      if (answer.exitCode !== 0 || packed === undefined) return 'remote-failed'
      const info = parseDepInfo(packed.depFile)
      const isComplete = answer.outputs.size === command.outputs.length && [...loaded(answer.outputs)].every(isWhole)
      const readTheSame = isDeepStrictEqual(parseDepInfo(bytesOf(answer.outputs.get(depFile)) ?? answer.stdout), info)
      const result = storedForm(crate, answer)
      const metadata = bytesOf(result.outputs.get(command.earlyOutput ?? ''))
      const keepsMetadata = announced === undefined || (metadata && asBuffer(metadata).equals(announced))
      if (!isComplete || !readTheSame || !keepsMetadata) return 'peers-unable'
      // The worker cannot quote the source of the standard library.
      const hasSource = () => components.toolchains.partsOf(toolchain).some((path) => path.endsWith('.rs'))
      if (asBuffer(result.stderr).includes('/library/') && hasSource()) return 'remote-printed'
      const crates = new Set(crate.dependencies.files)
      const sources = packed.sent.filter(({ path }) => !crates.has(path))
      const inputs = sources.map(({ path }) => `file:${path}` as const)
      const identity = await identifyCrate(components, crate, observed, { result, inputs })
      // The key has to describe the files that the peer was sent.
      const now = await Promise.all(sources.map(({ path }) => hashedFile(components.table, path)))
      const isStorable = !('reason' in identity) && isDeepStrictEqual(now, sources)
      return isStorable ? { identity, result, readFrom: 'copies' } : { result, readFrom: undefined }
    },
  }
}

function isMetadata(bytes: Uint8Array): boolean {
  return asBuffer(bytes).toString('latin1', 0, 4) === 'rust'
}

/** Checking a program leaves its metadata empty. */
function isWhole([path, bytes]: readonly [string, Uint8Array]): boolean {
  if (path.endsWith('.rlib')) return readArchive(asBuffer(bytes)) !== undefined
  return !path.endsWith('.rmeta') || bytes.length === 0 || isMetadata(bytes)
}

interface PackedCrate extends Packed {
  /** What the local rustc listed. The worker's must list the same. */
  readonly depFile: Uint8Array
  /** The files of the tree, by the paths that rustc opens. */
  readonly sent: readonly TreeFile[]
}

/** Makes the request for a library that loads no macro. */
async function packCrate(components: RustcComponents, crate: Crate): Promise<PackedCrate | LocalReason> {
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
