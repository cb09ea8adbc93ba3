import { withDeadline } from '../../../base/async/deadline.ts'
import { lruCache } from '../../../base/collections/lru-cache.ts'
import { text } from '../../../base/data/shape.ts'
import { HybridgridError, messageOf } from '../../../base/errors.ts'
import {
  TOOLCHAIN_DESCRIPTION_MAX_BYTES,
  TOOLCHAIN_DESCRIPTION_MS,
  TOOLCHAINS_MAX,
} from '../../../base/limits/limits.ts'
import { type CodecFailure, frameCodec } from '../../../protocols/cbor.ts'
import type { MeshSession, PeerId } from '../../../protocols/mesh.ts'
import { map, optional } from '../../../protocols/schema.ts'
import { isToolchainId } from '../../../toolchain/shipping/inventory.ts'
import type { ToolchainId } from '../../../toolchain/toolchain.ts'
import type { WorkerHost } from '../../host.ts'
import { type BehaviourComponents, behaviourOf, type ToolchainDescription } from './equivalence.ts'

type ToolchainDescriptionsComponents = BehaviourComponents & Pick<WorkerHost, 'clock' | 'log' | 'mesh' | 'toolchains'>

/** Describes this machine's compilers to peers, and asks for descriptions of theirs. Serves COMPILER_PROTOCOL. */
export class ToolchainDescriptions {
  readonly #components: ToolchainDescriptionsComponents
  /** Each is computed once, on the first request. */
  readonly #own = lruCache<ToolchainId, Promise<ToolchainDescription | undefined>>(TOOLCHAINS_MAX)
  /** Compilers are probed one at a time, to keep the load low. */
  #latest: Promise<unknown> = Promise.resolve()

  constructor(components: ToolchainDescriptionsComponents) {
    this.#components = components
    components.mesh.handle(COMPILER_PROTOCOL, (session) => this.#answer(session))
  }

  /** Undefined for a compiler that this machine lacks or that does not answer. */
  of(id: ToolchainId): Promise<ToolchainDescription | undefined> {
    const known = this.#own.get(id)
    if (known !== undefined) return known
    const description = this.#latest.then(() => this.#make(id)).catch(() => undefined)
    this.#latest = description
    this.#own.set(id, description)
    void description.then((made) => made === undefined && this.#own.delete(id)) // It may answer next time.
    return description
  }

  /** A peer's description of one of its compilers, if it has one. */
  async ask(peer: PeerId, id: ToolchainId, signal: AbortSignal): Promise<ToolchainDescription | undefined> {
    const { clock, log, mesh } = this.#components
    let session: MeshSession | undefined
    try {
      return await withDeadline(clock, TOOLCHAIN_DESCRIPTION_MS, signal, async (deadline) => {
        session = await mesh.open(peer, COMPILER_PROTOCOL, deadline)
        await session.write(frames.encode(REQUEST, { id }), deadline)
        const frame = await session.read(TOOLCHAIN_DESCRIPTION_MAX_BYTES, deadline)
        const { identity, behaviour } = frame === undefined ? {} : frames.decode(REPLY, frame, 'reply')
        return identity === undefined || behaviour === undefined ? undefined : { identity, behaviour }
      })
    } catch (error) {
      log.debug('a peer did not describe its compiler', { peer, why: messageOf(error) })
      return undefined
    } finally {
      session?.abort(new Error('the exchange is over'))
    }
  }

  async #answer(session: MeshSession): Promise<void> {
    const frame = await session.read(TOOLCHAIN_DESCRIPTION_MAX_BYTES)
    if (frame !== undefined) {
      const description = await this.of(frames.decode(REQUEST, frame, 'request').id)
      await session.write(frames.encode(REPLY, description ?? {}))
    }
    await session.close()
  }

  async #make(id: ToolchainId): Promise<ToolchainDescription | undefined> {
    const { toolchains } = this.#components
    const toolchain = toolchains.all().find((each) => each.id === id)
    const identity = toolchain && (await toolchains.identityOf(toolchain))
    if (toolchain === undefined || identity === undefined) return undefined
    return { identity, behaviour: await behaviourOf(this.#components, { ...toolchain, args: [] }) }
  }
}

/** Spec: docs/protocols/compiler.md. One request and one reply per session. */
const COMPILER_PROTOCOL = '/hybridgrid/compiler/1.0.0'

const CODES = {
  tooLong: 'DESCRIPTION_MALFORMED',
  notCbor: 'DESCRIPTION_MALFORMED',
  badField: 'DESCRIPTION_MALFORMED',
} as const

/** A malformed frame of the compiler protocol. */
class DescriptionError extends HybridgridError<CodecFailure<typeof CODES>> {}

const frames = frameCodec(DescriptionError, CODES, TOOLCHAIN_DESCRIPTION_MAX_BYTES)

const REQUEST = map({ id: isToolchainId })
/** It is empty if the node does not have the toolchain. */
const REPLY = map({ identity: optional(text), behaviour: optional(text) })
