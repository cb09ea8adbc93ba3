import { isDeepStrictEqual } from 'node:util'
import type { LocalReason } from '../../action/local-reason.ts'
import { asBuffer } from '../../base/data/bytes.ts'
import { bytesOf, loaded } from '../../base/data/content.ts'
import type { Accepted, RemotePlan } from '../../contract/action.ts'
import type { RemoteResult } from '../../execution/remote/remote-result.ts'
import { readArchive } from '../../toolchain/formats/archive.ts'
import type { ObservedAction } from '../shared/observed/observed-action.ts'
import type { RustcComponents } from './components.ts'
import type { Crate } from './crate.ts'
import { outputPaths } from './crate.ts'
import { hashedFile } from './crate-files.ts'
import { identifyCrate, storedForm } from './crate-result.ts'
import { parseDepInfo } from './dep-info.ts'
import { metadataNotice, quietCommand } from './notices.ts'
import type { PackedCrate } from './pack-crate.ts'
import { packCrate } from './pack-crate.ts'

/** Compiles a library on a peer. Its metadata is delivered first, so that cargo can start the crates that depend on it. */
export class RemoteCrate {
  readonly #components: RustcComponents
  readonly #crate: Crate
  readonly #observed: ObservedAction
  #preparing: Promise<LocalReason | undefined> | undefined
  #packed: PackedCrate | undefined
  /** The metadata that cargo has been told of. */
  announced: Uint8Array | undefined

  constructor(components: RustcComponents, crate: Crate, observed: ObservedAction) {
    this.#components = components
    this.#crate = crate
    this.#observed = observed
  }

  readonly plan: RemotePlan = {
    constraints: () => {
      this.#components.toolchainsInUse?.note(this.#crate.toolchain)
      return {}
    },
    prepare: () => (this.#preparing ??= this.#pack()),
    actionFor: (action) => {
      const { request, shipment } = this.#packed ?? {}
      const outputs = request?.outputs.map((path) => ({ path, kind: 'optional' }) as const) ?? []
      return request ? { ...action, command: request, inputs: shipment, outputs } : undefined
    },
    onEarlyOutput: (bytes) => this.#announce(bytes),
    accept: (answer) => this.#accept(answer),
  }

  async #pack(): Promise<LocalReason | undefined> {
    this.#observed.watchInputs()
    const packed = await packCrate(this.#components, this.#crate)
    if (typeof packed === 'string') return packed
    this.#packed = packed
    return undefined
  }

  async #announce(metadata: Uint8Array): Promise<void> {
    const {
      call: { launcher },
      command,
    } = this.#crate
    if (this.announced !== undefined || !isMetadata(metadata)) return
    this.announced = metadata
    const path = `${command.outDir}/${command.earlyOutput}`
    await launcher?.write(path, 0o666, metadata)
    // The requests of dependent crates are made from this.
    await launcher?.write(outputPaths(command)[0] ?? '', 0o666, this.#packed?.depFile ?? new Uint8Array())
    launcher?.commit()
    launcher?.print('stderr', metadataNotice(path))
    launcher?.flush?.(quietCommand(launcher.hello, path))
  }

  async #accept(answer: RemoteResult): Promise<Accepted> {
    const crate = this.#crate
    const { command } = crate
    const [depFile = ''] = outputPaths(command)
    if (answer.exitCode !== 0 || this.#packed === undefined) return 'remote-failed'
    const info = parseDepInfo(this.#packed.depFile)
    const isComplete = answer.outputs.size === command.outputs.length && [...loaded(answer.outputs)].every(isWhole)
    const readTheSame = isDeepStrictEqual(parseDepInfo(bytesOf(answer.outputs.get(depFile)) ?? answer.stdout), info)
    const result = storedForm(crate, answer)
    const metadata = bytesOf(result.outputs.get(command.earlyOutput ?? ''))
    const keepsMetadata = this.announced === undefined || (metadata && asBuffer(metadata).equals(this.announced))
    if (!isComplete || !readTheSame || !keepsMetadata) return 'peers-unable'
    // The worker cannot quote the source of the standard library.
    if (
      asBuffer(result.stderr).includes('/library/') &&
      this.#components.toolchains.partsOf(crate.toolchain).some((path) => path.endsWith('.rs'))
    )
      return 'remote-printed'
    const { sent } = this.#packed
    const crates = new Set(crate.dependencies.files)
    const sources = sent.filter(({ path }) => !crates.has(path))
    const inputs = sources.map(({ path }) => `file:${path}` as const)
    const identity = await identifyCrate(this.#components, crate, this.#observed, { result, inputs })
    // The key has to describe the files that the peer was sent.
    const now = await Promise.all(sources.map(({ path }) => hashedFile(this.#components.table, path)))
    const isStorable = !('reason' in identity) && isDeepStrictEqual(now, sources)
    return isStorable ? { identity, result, readFrom: 'copies' } : { result, readFrom: undefined }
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
