import { release } from 'node:os'
import type { Outcome } from './messages.ts'
import { isSecretName } from './named-variables.ts'

const DAY_MS = 86_400_000
/** Any large object contains a shorter name by chance. */
const IN_BINARY_MIN_LENGTH = 4
/** A shorter value is more likely a switch or a number. */
const SECRET_MIN_LENGTH = 6

export function secretsIn(env: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  return new Map([...env].filter(([name, value]) => isSecretName(name) && value.length >= SECRET_MIN_LENGTH))
}

/** Searches a run's outputs and messages piece by piece. */
export class OutputSearch {
  readonly findings = {
    /** The current year. */
    holdsYear: false,
    /** The name of this machine, or the release of its kernel. */
    namesMachine: false,
    /** A private key, or the value of a variable that looks like a secret. */
    holdsSecret: false,
  }
  /** A piece has to begin with this many bytes of the one before it. */
  readonly overlapBytes: number
  readonly #years: readonly string[]
  readonly #names: readonly string[]
  readonly #secrets: readonly string[]

  constructor({ facts, argv }: Outcome, env: ReadonlyMap<string, string>, nowMs: number) {
    const [host = ''] = facts.h.split(/[ .]/)
    this.#years = [...new Set([nowMs - DAY_MS, nowMs + DAY_MS].map((time) => `${new Date(time).getUTCFullYear()}`))]
    this.#names = [host, release()]
    this.#secrets = ['PRIVATE KEY-----', ...secretsIn(env).values()]
    this.overlapBytes = Math.max(...[...this.#names, ...this.#secrets].map((each) => Buffer.byteLength(each)))
    this.findings.holdsSecret = this.#secrets.some((secret) => argv.some((argument) => argument.includes(secret)))
  }

  add(bytes: Buffer): void {
    const { findings } = this
    const minLength = bytes.includes(0) ? IN_BINARY_MIN_LENGTH : 1
    findings.holdsYear ||= this.#years.some((year) => bytes.includes(year))
    findings.namesMachine ||= this.#names.some((name) => name.length >= minLength && hasWord(bytes, name))
    findings.holdsSecret ||= this.#secrets.some((secret) => bytes.includes(secret))
  }
}

function hasWord(text: Buffer, word: string): boolean {
  const isLetter = (at: number) => /[a-z\d]/i.test(text.toString('latin1', Math.max(at, 0), at + 1))
  for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + 1))
    if (!isLetter(at - 1) && !isLetter(at + Buffer.byteLength(word))) return true
  return false
}
