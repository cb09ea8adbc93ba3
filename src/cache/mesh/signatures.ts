import { type ActionResult, encodeUnchecked } from '../action-result.ts'
import type { ActionKey } from '../digest.ts'

/** Signs and verifies with the keys that peer IDs are derived from. */
export interface Signatures {
  /** Signs with this node's key. */
  sign(bytes: Uint8Array): Promise<Uint8Array>
  /** Whether `node` signed the bytes. Never rejects, whatever the input. */
  verify(node: string, bytes: Uint8Array, signature: Uint8Array): Promise<boolean>
}

/** Signs a result as this node. */
export async function signedResult(
  { sign }: Pick<Signatures, 'sign'>,
  key: ActionKey,
  result: ActionResult,
): Promise<ActionResult> {
  const { origin, ...plain } = result
  const signed = { ...result, signature: await sign(statementOf(key, plain)) }
  return origin ? { ...signed, origin: { ...origin, signature: await sign(statementOf(key, signed)) } } : signed
}

/** Whether a result was signed for exactly this key. An origin's signature covers all the rest, so one check is enough. */
export async function isSigned(
  { verify }: Pick<Signatures, 'verify'>,
  key: ActionKey,
  result: ActionResult,
): Promise<boolean> {
  const { signature } = result.origin ?? result
  return signature !== undefined && verify(result.producer, statementOf(key, result), signature)
}

/** The signed bytes: a domain separation prefix, the key and the canonically encoded result without that signature. */
function statementOf(key: ActionKey, result: ActionResult): Uint8Array {
  const { origin } = result
  const outputs = result.outputs.map(({ isExecutable: _, ...output }) => output)
  const unsigned = origin ? { origin: { ...origin, signature: undefined } } : { signature: undefined }
  const encoded = encodeUnchecked({ ...result, outputs, ...unsigned })
  const prefix = origin ? 'hybridgrid origin 1\0' : 'hybridgrid result 1\0'
  return Buffer.concat([Buffer.from(prefix), Buffer.from(key, 'hex'), encoded])
}
