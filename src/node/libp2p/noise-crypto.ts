import { createCipheriv, createDecipheriv, createSecretKey } from 'node:crypto'
import type { ICryptoInterface } from '@chainsafe/libp2p-noise'
import { defaultCrypto } from '@chainsafe/libp2p-noise/crypto'
import { oncePerObject } from '../../base/collections/memoize.ts'

const ALGORITHM = 'chacha20-poly1305'
const TAG_BYTES = 16
/** Below this size, the library's WebAssembly is as fast as setting up a native cipher (4 µs). */
const NATIVE_MIN_BYTES = 512

type Encrypt = ICryptoInterface['chaCha20Poly1305Encrypt']
type Decrypt = ICryptoInterface['chaCha20Poly1305Decrypt']

/**
 * Noise's crypto functions, with each connection's key imported only once. Given raw bytes, Node imports the key for
 * every message, throwing and catching an error each time: 12 µs instead of 4.
 */
export function keyedCrypto(): ICryptoInterface {
  const keyOf = oncePerObject((bytes: Uint8Array) => createSecretKey(bytes))
  const encrypt: Encrypt = (plaintext, nonce, ad, key) => {
    if (plaintext.byteLength < NATIVE_MIN_BYTES) return defaultCrypto.chaCha20Poly1305Encrypt(plaintext, nonce, ad, key)
    const cipher = createCipheriv(ALGORITHM, keyOf(key), nonce, { authTagLength: TAG_BYTES })
    cipher.setAAD(ad, { plaintextLength: plaintext.byteLength })
    const parts = piecesOf(plaintext).map((piece) => cipher.update(piece))
    return Buffer.concat([...parts, cipher.final(), cipher.getAuthTag()])
  }
  const decrypt: Decrypt = (ciphertext, nonce, ad, key, into) => {
    if (ciphertext.byteLength < NATIVE_MIN_BYTES)
      return defaultCrypto.chaCha20Poly1305Decrypt(ciphertext, nonce, ad, key, into)
    const textBytes = ciphertext.byteLength - TAG_BYTES
    const decipher = createDecipheriv(ALGORITHM, keyOf(key), nonce, { authTagLength: TAG_BYTES })
    decipher.setAAD(ad, { plaintextLength: textBytes })
    decipher.setAuthTag(ciphertext.subarray(textBytes))
    const text = ciphertext instanceof Uint8Array ? ciphertext.subarray(0, textBytes) : ciphertext.sublist(0, textBytes)
    const parts = piecesOf(text).map((piece) => decipher.update(piece))
    decipher.final() // Throws if the tag does not match. A stream cipher has no buffered output.
    return parts.length === 1 && parts[0] !== undefined ? parts[0] : Buffer.concat(parts)
  }
  return { ...defaultCrypto, chaCha20Poly1305Encrypt: encrypt, chaCha20Poly1305Decrypt: decrypt }
}

function piecesOf(bytes: Parameters<Encrypt>[0]): readonly Uint8Array[] {
  return bytes instanceof Uint8Array ? [bytes] : [...bytes]
}
