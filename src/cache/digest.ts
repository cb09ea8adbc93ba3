import { isSha256, type Sha256Hex, sha256 } from '../base/data/digest.ts'

/** The digest of a blob. Contents can be verified against it, so they may come from any peer. */
export type BlobDigest = Sha256Hex & { readonly __blob: true }

/** The digest of everything that a compile depends on. Unlike a blob, its result cannot be verified against it. */
export type ActionKey = Sha256Hex & { readonly __action: true }

export const isBlobDigest = (value: unknown): value is BlobDigest => isSha256(value)
export const isActionKey = (value: unknown): value is ActionKey => isSha256(value)

/** Computes the digest of a blob. */
export function blobDigest(bytes: Uint8Array): BlobDigest {
  return sha256(bytes) as BlobDigest
}

/** Treats an existing SHA-256 of a file's contents as a blob digest. */
export function asBlobDigest(digest: Sha256Hex): BlobDigest {
  return digest as BlobDigest
}

/** Encodes a list unambiguously: the count, then each item prefixed with its length. */
export function encodeList(list: readonly string[]): string {
  let text = `${list.length};`
  for (const item of list) text += `${item.length}:${item}`
  return text
}

/** Splits concatenated keys, and ignores an incomplete one. */
export function keysIn(bytes: Uint8Array): readonly ActionKey[] {
  return (bytes.toHex().match(/.{64}/g) ?? []) as ActionKey[]
}
