import type { InputTree } from '../../action/input-tree.ts'
import type { Resources } from '../../action/resources.ts'
import type { OnEarlyOutput } from '../../action/runner.ts'
import { lazy } from '../../base/collections/memoize.ts'
import { free } from '../../base/data/bytes.ts'
import { sha256 } from '../../base/data/digest.ts'
import { INPUT_MAX_BYTES, SOURCE_IN_REQUEST_MAX_BYTES, TREE_ROUNDS_MAX } from '../../base/limits/limits.ts'
import type { CompileEnd, CompileRequest, TreeInput } from '../../protocols/compile.ts'
import { encodeCompileRequest, encodeContentsHeader } from '../../protocols/compile.ts'
import { compress, decompress } from '../../protocols/compression.ts'
import type { MeshSession } from '../../protocols/mesh.ts'
import { encodeProgramRequest, type ProgramRequest } from '../../protocols/program.ts'
import { receiveBytes, sendBytes } from '../../protocols/transfer.ts'
import type { TreeEncoder } from '../../protocols/tree-dictionary.ts'
import { malformed, nextReply, RemoteError } from './remote-result.ts'

/** The inputs of an action in a form that can be sent. */
export type Shipment = TextShipment | TreeShipment | ProjectShipment

/** Preprocessed source, compressed once for all peers that are tried. */
export interface TextShipment {
  readonly kind: 'text'
  readonly path: string
  readonly bytes: number
  readonly packed: Uint8Array
}

/** A source with its headers. Each worker gets only the files that it lacks. */
export interface TreeShipment {
  readonly kind: 'tree'
  /** The compiler's path on the client. */
  readonly compiler: string
  /** The driver that `compiler` is a name of, if that is another path. */
  readonly driver?: string | undefined
  readonly tree: InputTree
  /** The contents of `tree.files[index]`. Undefined if they no longer match its digest. */
  contents(index: number): Uint8Array | undefined
  /** Whether the scan that made `tree` found no name that passes the test in a directory. False if that is not known. */
  readonly lacked?: ((folder: string, test: (name: string) => boolean) => boolean) | undefined
  /** What workers give its job, and so how long the client has to wait. */
  readonly resources?: Resources
}

/** The project files that are sent to a peer of another platform. System files are left out. */
export interface ProgramInputs {
  /** Paths are as the call names them, but relative if they are below the working directory. */
  readonly files: readonly ProgramFile[]
  /** Directories that must exist although they hold no input, such as `src` in `src/../include/x.h`. */
  readonly folders: readonly string[]
}

export interface ProgramFile {
  readonly path: string
  readonly bytes: Uint8Array
}

/** A project's own files, for a peer that compiles and links them with its own compiler, headers and libraries. */
export interface ProjectShipment extends ProgramInputs, Pick<ProgramRequest, 'target' | 'tool'> {
  readonly kind: 'project'
}

/** A command for a worker, without its inputs. */
export type RemoteRequest = Omit<CompileRequest, 'input'>

/** A command with its inputs. */
export interface Packed {
  readonly request: RemoteRequest
  readonly shipment: Shipment
}

export async function textShipment(path: string, text: Uint8Array): Promise<TextShipment> {
  // The compressor's buffer is several times as large as its contents, and a guess keeps its shipment for long.
  return { kind: 'text', path, bytes: text.length, packed: Buffer.from(await compress(text)) }
}

/** Sends a request with preprocessed source, and resolves to the worker's answer. */
export async function sendText(
  session: MeshSession,
  request: RemoteRequest,
  { path, bytes, packed }: TextShipment,
  signal: AbortSignal,
): Promise<CompileEnd> {
  const input = { kind: 'text', path, bytes, sentBytes: packed.length } as const
  await session.write(encodeCompileRequest({ ...request, input }), signal)
  await sendBytes(session, packed, signal)
  return finalReply(session, () => undefined, signal)
}

/** Sends a request with an input tree and the files that the worker lacks, and resolves to the worker's answer. */
export async function sendTree(
  session: MeshSession,
  encoder: TreeEncoder,
  request: RemoteRequest,
  shipment: TreeShipment,
  signal: AbortSignal,
  onEarlyOutput?: OnEarlyOutput,
): Promise<CompileEnd> {
  const { compiler, driver, tree } = shipment
  const named = encoder.name(tree)
  const source = newSource(named, shipment)
  const input = { kind: 'tree', compiler, ...(driver && { driver }), ...named, source } as const
  await session.write(encodeCompileRequest({ ...request, input }), signal)
  // The first numbers are those of the files, in their order.
  const indexes = lazy(() => new Map(named.used.slice(0, tree.files.length).map((number, index) => [number, index])))
  const contentOf = (number: number) => {
    const index = indexes().get(number)
    if (index === undefined) return undefined
    const bytes = shipment.contents(index)
    if (bytes !== undefined) return bytes
    const path = tree.files[index]?.path ?? ''
    throw new RemoteError({ code: 'REMOTE_INPUT_CHANGED', path }, `${path} changed meanwhile`)
  }
  return finalReply(session, contentOf, signal, request.earlyOutput === undefined ? undefined : onEarlyOutput)
}

/** Sends a project's files: all at once if they are small, which saves a round trip, and otherwise those that the worker lacks. */
export async function sendProject(
  session: MeshSession,
  { args, cwd, env, outputs }: RemoteRequest,
  { target, tool, folders, files }: ProjectShipment,
  signal: AbortSignal,
): Promise<CompileEnd> {
  const contents = files.map(({ bytes }) => bytes)
  const isInline = contents.reduce((sum, { length }) => sum + length, 0) <= SOURCE_IN_REQUEST_MAX_BYTES
  const packed = isInline ? await compress(Buffer.concat(contents)) : new Uint8Array()
  const named = files.map(({ path, bytes }) => ({
    path,
    bytes: bytes.length,
    ...(!isInline && { digest: sha256(bytes) }),
  }))
  const request = { target, tool, args, cwd, env, folders, files: named, sentBytes: packed.length, outputs }
  await session.write(encodeProgramRequest(request), signal)
  await sendBytes(session, packed, signal)
  return finalReply(session, (number) => (isInline ? undefined : contents[number]), signal)
}

/** The source's contents, if it is small and new to the session. Sending it with the request saves a round trip. */
function newSource(
  { defined: [first] }: Pick<TreeInput, 'defined'>,
  { tree, contents }: TreeShipment,
): Uint8Array | undefined {
  const [source] = tree.files
  const isNew = first?.kind === 'file' && first.file === source // Files are named first, in their order.
  return isNew && source.bytes <= SOURCE_IN_REQUEST_MAX_BYTES ? contents(0) : undefined
}

/** Sends the files that a worker asks for, until it has an answer. `contentOf` is undefined for a number that names no file. */
async function finalReply(
  session: MeshSession,
  contentOf: (number: number) => Uint8Array | undefined,
  signal: AbortSignal,
  onEarlyOutput?: OnEarlyOutput,
): Promise<CompileEnd> {
  for (let round = 0; ; round += 1) {
    const reply = await nextReply(session, signal)
    if (reply.status === 'early') {
      if (onEarlyOutput === undefined) throw malformed('the peer sent a file that nobody asked for')
      await onEarlyOutput(await decompress(await receiveBytes(session, reply.sentBytes, signal), reply.bytes))
      return finalReply(session, () => undefined, signal)
    }
    if (reply.status !== 'lacking') return reply
    if (round === TREE_ROUNDS_MAX) throw malformed('the peer asks for contents without end')
    // One zstd frame for all: headers are alike, and compress far better together.
    const all = joinedContents(reply.files, contentOf)
    const packed = await compress(all)
    const header = encodeContentsHeader({ bytes: all.length, sentBytes: packed.length })
    free(all)
    await session.write(header, signal)
    await sendBytes(session, packed, signal)
  }
}

/** The result shares its memory with no other buffer. */
function joinedContents(numbers: readonly number[], contentOf: (number: number) => Uint8Array | undefined): Uint8Array {
  let total = 0
  const parts = numbers.map((number) => {
    const bytes = contentOf(number)
    if (bytes === undefined) throw malformed('the peer asks for a file of another compile')
    total += bytes.length
    if (total > INPUT_MAX_BYTES) throw malformed('the peer asks for more than the bound')
    return { bytes, offset: total - bytes.length }
  })
  const all = Buffer.allocUnsafeSlow(total)
  for (const { bytes, offset } of parts) all.set(bytes, offset)
  return all
}
