import { sha256 } from '../base/data/digest.ts'
import type { ActionOutput } from './action-result.ts'
import { formatOf } from './stored-diagnostics.ts'

/** Tells results of one action apart by the contents of their files, whatever their paths and diagnostics. Never 0. */
export function fingerprintOf(outputs: readonly Pick<ActionOutput, 'path' | 'digest'>[]): number {
  const digests = outputs.filter((output) => formatOf(output) === undefined).map(({ digest }) => digest)
  return prefixOf(sha256(digests.sort().join())) || 1
}

/** The first 52 bits of a digest, which fit a number. */
export function prefixOf(hex: string): number {
  return Number.parseInt(hex.slice(0, 13), 16)
}
