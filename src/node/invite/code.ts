import { scrypt } from 'node:crypto'
import type { Random } from '../../base/random.ts'

/** An invitation code. Spec: docs/protocols/README.md */
export interface InviteCode {
  /** Selects one of the inviter's invitations. It is sent in the clear, and is independent of the secret. */
  readonly id: string
  readonly secret: string
}

/** Crockford's base 32, which has no I, L, O or U. */
const ALPHABET = '0123456789ABCDEFGHJKMNPQRSTVWXYZ'
const ID_LENGTH = 2
/** 65 bits. A false inviter can test guesses offline, at the cost of one scrypt each. */
const SECRET_LENGTH = 13
/** Includes the check character. */
export const CODE_LENGTH = ID_LENGTH + SECRET_LENGTH + 1

export function newCode(random: Random): InviteCode {
  const draw = (length: number) =>
    [...Buffer.from(random.hex(length), 'hex')].map((byte) => ALPHABET[byte % ALPHABET.length]).join('')
  return { id: draw(ID_LENGTH), secret: draw(SECRET_LENGTH) }
}

/** Formats a code for users: four groups of four characters. */
export function formatCode({ id, secret }: InviteCode): string {
  return `${id}${secret}${checkCharacter(id + secret)}`.replace(/.{4}(?=.)/g, '$&-')
}

/** Parses a typed code, forgiving case, dashes, spaces and look-alike letters. Undefined if it has a typo. */
export function parseCode(typed: string): InviteCode | undefined {
  const text = typed
    .toUpperCase()
    .replace(/[\s\p{Pd}]/gu, '')
    .replace(/[IL]/g, '1')
    .replaceAll('O', '0')
    .replaceAll('U', 'V')
  if (text.length !== CODE_LENGTH || ![...text].every((each) => ALPHABET.includes(each))) return undefined
  if (checkCharacter(text.slice(0, -1)) !== text.at(-1)) return undefined
  return { id: text.slice(0, ID_LENGTH), secret: text.slice(ID_LENGTH, -1) }
}

/** Derives the TLS pre-shared key of a code. */
export function preSharedKey({ id, secret }: InviteCode): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    scrypt(secret, `hybridgrid invite ${id}`, 32, SCRYPT_COST, (error, key) => (error ? reject(error) : resolve(key)))
  })
}

/** 16 MiB of memory, which the smallest node can spare. */
const SCRYPT_COST = { N: 2 ** 14, r: 8, p: 1 }

/** The Luhn mod N algorithm, which detects every wrong character and nearly every swap of two neighbours. */
function checkCharacter(text: string): string {
  const base = ALPHABET.length
  const sum = [...text].reverse().reduce((total, character, at) => {
    const value = ALPHABET.indexOf(character) * (at % 2 === 0 ? 2 : 1)
    return total + Math.floor(value / base) + (value % base)
  }, 0)
  return ALPHABET.charAt((base - (sum % base)) % base)
}
