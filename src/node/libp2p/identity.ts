import { generateKeyPair, privateKeyFromProtobuf, privateKeyToProtobuf } from '@libp2p/crypto/keys'
import type { PrivateKey } from '@libp2p/interface'
import { HybridgridError, messageOf } from '../../base/errors.ts'
import { ifThere } from '../../base/files/if-there.ts'
import type { Random } from '../../base/random.ts'
import { createSecretFile, readSecretFile } from '../settings/secret-file.ts'

/** The node has no usable identity; the message includes a hint. */
class IdentityError extends HybridgridError<{ readonly code: 'IDENTITY_UNREADABLE' | 'IDENTITY_DAMAGED' }> {}

/** Loads the node's Ed25519 key from `file`, creating it on first use. */
export async function loadIdentity({ random }: { readonly random: Random }, file: string): Promise<PrivateKey> {
  try {
    const existing = await readSecretFile(file)
    if (existing !== undefined) return parse(existing, file)
    const key = await generateKeyPair('Ed25519')
    if (await createSecretFile(random, file, privateKeyToProtobuf(key))) return key
    return parse((await readSecretFile(file)) ?? new Uint8Array(), file) // Another process won the race.
  } catch (error) {
    if (error instanceof IdentityError) throw error
    throw new IdentityError(
      { code: 'IDENTITY_UNREADABLE' },
      `the node's identity ${file} cannot be used: ${messageOf(error)}\n  hint: make it readable and its directory writable, or set HG_HOME to another state directory`,
      { cause: error },
    )
  }
}

function parse(bytes: Uint8Array, file: string): PrivateKey {
  const key = ifThere(() => privateKeyFromProtobuf(bytes)) // Every parse error has the same remedy.
  if (key?.type === 'Ed25519') return key
  throw new IdentityError(
    { code: 'IDENTITY_DAMAGED' },
    `the node's identity ${file} is damaged\n  hint: remove it; the node then generates a new identity and joins as a new peer`,
  )
}
