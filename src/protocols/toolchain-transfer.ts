import { asBuffer } from '../base/data/bytes.ts'
import { isSha256 } from '../base/data/digest.ts'
import { parseJson } from '../base/data/json.ts'
import { count, fields, type Shape, type Shaped, word } from '../base/data/shape.ts'
import { HybridgridError } from '../base/errors.ts'
import {
  isInventory,
  isToolchainId,
  isToolchainPath,
  type ToolchainInventory,
} from '../toolchain/shipping/inventory.ts'

/** Spec: docs/protocols/toolchain.md. One request per session. */
export const TOOLCHAIN_PROTOCOL = '/hybridgrid/toolchain/1.0.0'

/** A request or an inventory, as JSON. Real inventories have 5 KiB. */
export const TOOLCHAIN_MESSAGE_MAX_BYTES = 256 * 1024
/** Files travel in chunks of this size, each compressed on its own, so that a transfer can resume after any of them. */
export const TOOLCHAIN_CHUNK_BYTES = 1024 * 1024

const isInventoryRequest = fields({ ask: word('inventory'), id: isToolchainId, driver: isToolchainPath })
export type InventoryRequest = Shaped<typeof isInventoryRequest>

const isFileRequest = fields({
  ask: word('file'),
  /** A toolchain that the file belongs to. */
  id: isToolchainId,
  digest: isSha256,
  /** The first byte to send. */
  offset: count,
})
export type FileRequest = Shaped<typeof isFileRequest>

export type ToolchainRequest = InventoryRequest | FileRequest

/** A malformed frame of the toolchain protocol. */
class ToolchainTransferError extends HybridgridError<{ readonly code: 'TOOLCHAIN_MESSAGE_MALFORMED' }> {}

export function encodeToolchainMessage(message: ToolchainRequest | ToolchainInventory): Uint8Array {
  return Buffer.from(JSON.stringify(message))
}

export function decodeToolchainRequest(frame: Uint8Array): ToolchainRequest {
  return decode(frame, (value) => isInventoryRequest(value) || isFileRequest(value))
}

export function decodeInventory(frame: Uint8Array): ToolchainInventory {
  const inventory = decode(frame, isInventory)
  const { id, family, version, target, driver, assemblerFolder, files, links, folders, libraryFolders, probe } =
    inventory
  const layout = { files, links, folders, libraryFolders, ...(assemblerFolder && { assemblerFolder }) }
  return { id, family, version, target, driver, ...layout, probe }
}

function decode<T>(frame: Uint8Array, shape: Shape<T>): T {
  const value = frame.length <= TOOLCHAIN_MESSAGE_MAX_BYTES ? parseJson(asBuffer(frame).toString()) : undefined
  if (shape(value)) return value
  throw new ToolchainTransferError({ code: 'TOOLCHAIN_MESSAGE_MALFORMED' }, 'a malformed message about a toolchain')
}
