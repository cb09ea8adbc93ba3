import { createPrivateKey, createPublicKey, type KeyObject, sign, verify } from 'node:crypto'
import { promisify } from 'node:util'
import { generateKeyPair } from '@libp2p/crypto/keys'
import type { PrivateKey } from '@libp2p/interface'
import { peerIdFromPrivateKey, peerIdFromString } from '@libp2p/peer-id'
import { toString as bytesToString } from 'uint8arrays/to-string'
import { PEERS_MAX } from '../../base/limits/limits.ts'
import type { Signatures } from '../../cache/mesh/signatures.ts'

const signInThread = promisify(sign)
const verifyInThread = promisify(verify)

/**
 * Signs and verifies with the nodes' Ed25519 identity keys; a peer id contains its public key. libp2p imports the key
 * for every signature, which takes longer than signing, so the imported keys are cached here.
 */
export function peerSignatures(key: PrivateKey): Signatures {
  const own = key.type === 'Ed25519' ? privateKeyOf(key.raw) : undefined
  return {
    ...signatureChecks(),
    sign: async (bytes) => (own === undefined ? key.sign(bytes) : signInThread(null, bytes, own)),
  }
}

/** Signs with a new identity, for a command that runs without a node. */
export async function temporarySigner(): Promise<{ readonly id: string; readonly signatures: Signatures }> {
  const key = await generateKeyPair('Ed25519')
  return { id: peerIdFromPrivateKey(key).toString(), signatures: peerSignatures(key) }
}

/** Verifies any node's signatures, which needs no key of one's own. */
export function signatureChecks(): Pick<Signatures, 'verify'> {
  /** Large enough for a whole mesh. A key that is not Ed25519 is undefined. */
  const imported = new Map<string, KeyObject | undefined>()
  const importKey = (node: string) => {
    const { publicKey } = peerIdFromString(node)
    return publicKey?.type === 'Ed25519' ? publicKeyOf(publicKey.raw) : undefined
  }
  return {
    verify: async (node, bytes, signature) => {
      try {
        if (imported.size === PEERS_MAX && !imported.has(node)) imported.clear() // Cached results outlive their producers.
        const publicKey = imported.getOrInsertComputed(node, importKey)
        return publicKey !== undefined && (await verifyInThread(null, bytes, publicKey, signature))
      } catch {
        return false // Malformed peer id or signature.
      }
    },
  }
}

/** libp2p stores a private key as seed and public key, 32 bytes each. */
const ED25519_HALF_BYTES = 32

function privateKeyOf(raw: Uint8Array): KeyObject {
  const d = bytesToString(raw.subarray(0, ED25519_HALF_BYTES), 'base64url')
  const x = bytesToString(raw.subarray(ED25519_HALF_BYTES), 'base64url')
  return createPrivateKey({ key: { ...OKP, d, x }, format: 'jwk' })
}

function publicKeyOf(raw: Uint8Array): KeyObject {
  return createPublicKey({ key: { ...OKP, x: bytesToString(raw, 'base64url') }, format: 'jwk' })
}

/** RFC 8037. */
const OKP = { kty: 'OKP', crv: 'Ed25519' } as const
