import { readFile } from 'node:fs/promises'
import { release } from 'node:os'
import { checksums } from '../../base/data/checksums.ts'
import { type Sha256Hex, sha256 } from '../../base/data/digest.ts'
import type { CommandRecord } from '../../execution/calls/command-log.ts'
import { COMMAND_OUTPUTS_MAX_BYTES } from './command-constants.ts'
import { isInAny } from './destinations.ts'
import type { Outcome, SeenEffect } from './messages.ts'
import { isSecretName } from './named-variables.ts'

/** Why a run is not cached. */
export type Refusal = { readonly reason: NonNullable<CommandRecord['reason']>; readonly cause?: string }

/** All that a run has left behind. */
export interface RunOutputs {
  /** In the order in which a hit carries them out. */
  readonly effects: readonly SeenEffect[]
  /** What it has written, by path. */
  readonly contents: ReadonlyMap<string, Buffer>
  /** The same and its messages, for searching. */
  readonly texts: readonly Buffer[]
}

/** Reads a run's outputs. The build must not have gone on yet. */
export async function readOutputs(
  { effects: seen, prints }: Outcome,
  directories: readonly string[],
): Promise<RunOutputs | Refusal> {
  // No rule depends on the time of the directory for temporary files.
  const effects = seen.filter(({ kind, path }) => kind !== 'touch' || isInAny(path, directories))
  const elsewhere = effects.find(({ path }) => !isInAny(path, directories))
  if (elsewhere !== undefined) return { reason: 'writes-elsewhere', cause: elsewhere.path }
  const written = effects.filter(({ kind }) => kind === 'file' || kind === 'append')
  if (written.length === 0) return { reason: 'no-output' }
  if (written.reduce((sum, { size }) => sum + size, 0) > COMMAND_OUTPUTS_MAX_BYTES) return { reason: 'too-large' }
  const contents = new Map<string, Buffer>()
  for (const { path, offset, size } of written) {
    const bytes = await readFile(path).catch(() => undefined)
    if (bytes === undefined || bytes.length !== size) return { reason: 'changed', cause: path }
    contents.set(path, bytes.subarray(offset))
  }
  const texts = [...contents.values(), ...prints.map(({ hex }) => Buffer.from(hex, 'hex'))]
  return { effects: effects.toSorted(byOrderOfReplay), contents, texts }
}

const STEPS: Readonly<Record<SeenEffect['kind'], number>> = {
  remove: 0,
  directory: 1,
  file: 2,
  append: 2,
  symlink: 3,
  touch: 4,
  mode: 5,
}

/** make compares the times of files, so those are written in their original order. */
function byOrderOfReplay(one: SeenEffect, other: SeenEffect): number {
  const outerFirst = one.path < other.path ? -1 : 1
  if (STEPS[one.kind] !== STEPS[other.kind]) return STEPS[one.kind] - STEPS[other.kind]
  if (one.kind === 'remove' || one.kind === 'mode') return -outerFirst
  return (STEPS[one.kind] === STEPS.file && one.writtenMs - other.writtenMs) || outerFirst
}

/** Enough to name the file in which two runs differ. */
const FILES_NAMED_MAX = 32

/** `digest` is equal for runs that have left the same behind. `files` has short digests of some outputs, each with its path. */
export async function digestsOf(
  { effects, contents }: RunOutputs,
  { prints }: Outcome,
): Promise<{ readonly digest: Sha256Hex; readonly files: readonly string[] }> {
  const describing = effects.map(async ({ kind, path, mode, target }) => {
    const bytes = contents.get(path)
    return [path, sha256(JSON.stringify([kind, mode, target, bytes && (await checksums(bytes)).digest]))] as const
  })
  const described = (await Promise.all(describing)).sort()
  const files = described.slice(0, FILES_NAMED_MAX).map(([path, digest]) => `${digest.slice(0, 8)} ${path}`)
  return { digest: sha256(JSON.stringify([described, prints])), files }
}

export function holdsYear({ texts }: RunOutputs, nowMs: number): boolean {
  const DAY_MS = 86_400_000
  const years = new Set([nowMs - DAY_MS, nowMs + DAY_MS].map((time) => `${new Date(time).getUTCFullYear()}`))
  return [...years].some((year) => texts.some((text) => text.includes(year)))
}

/** Whether the outputs name this machine or its kernel. Every shell asks for those, so asking tells nothing. */
export function namesMachine({ texts }: RunOutputs, { facts }: Outcome): boolean {
  const [host = ''] = facts.h.split(/[ .]/)
  const isIn = (text: Buffer, name: string) =>
    name.length >= (text.includes(0) ? IN_BINARY_MIN_LENGTH : 1) && hasWord(text, name)
  return [host, release()].some((name) => texts.some((text) => isIn(text, name)))
}

/** Any large object contains a shorter name by chance. */
const IN_BINARY_MIN_LENGTH = 4

function hasWord(text: Buffer, word: string): boolean {
  const isLetter = (at: number) => /[a-z\d]/i.test(text.toString('latin1', Math.max(at, 0), at + 1))
  for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + 1))
    if (!isLetter(at - 1) && !isLetter(at + Buffer.byteLength(word))) return true
  return false
}

/** A shorter value is more likely a switch or a number. */
const SECRET_MIN_LENGTH = 6

/** Whether a run has named a variable that looks like a secret, or has such a value or a private key in its arguments or outputs. */
export function holdsSecret(
  { texts }: RunOutputs,
  { argv }: Outcome,
  env: ReadonlyMap<string, string>,
  named: ReadonlySet<string>,
): boolean {
  const secrets = [...env].filter(([name, value]) => isSecretName(name) && value.length >= SECRET_MIN_LENGTH)
  const isShown = (value: string) => [...argv, ...texts].some((text) => text.includes(value))
  return isShown('PRIVATE KEY-----') || secrets.some(([name, value]) => named.has(name) || isShown(value))
}
