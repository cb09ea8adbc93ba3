import { type Sha256Hex, sha256 } from '../../base/data/digest.ts'
import type { CommandRecord } from '../../execution/calls/command-log.ts'
import { COMMAND_OUTPUTS_MAX_BYTES } from './command-constants.ts'
import { isInAny } from './destinations.ts'
import { hasContents, type Outcome, type SeenEffect } from './messages.ts'
import { dataBytes, type OutputFiles } from './output-files.ts'
import type { OutputFindings, OutputSearch } from './output-search.ts'

/** Why a run is not cached. */
export type Refusal = { readonly reason: NonNullable<CommandRecord['reason']>; readonly cause?: string }

/** All that a run has left behind. */
export interface RunOutputs extends OutputFindings {
  /** In the order in which a hit carries them out. `rank` orders the times that they leave, from 1; 0 if they leave none. */
  readonly effects: readonly (SeenEffect & { readonly rank: number })[]
  readonly files: OutputFiles
}

/** Reads a run's outputs into `files`. The build must not have gone on yet. */
export async function readOutputs(
  { effects: seen, prints }: Outcome,
  directories: readonly string[],
  { files, search }: { readonly files: OutputFiles; readonly search: OutputSearch },
): Promise<RunOutputs | Refusal> {
  // No rule depends on the time of the directory for temporary files.
  const effects = seen.filter(({ kind, path }) => kind !== 'touch' || isInAny(path, directories))
  const elsewhere = effects.find(({ path }) => !isInAny(path, directories))
  if (elsewhere !== undefined) return { reason: 'writes-elsewhere', cause: elsewhere.path }
  const written = effects.filter(hasContents)
  if (written.length === 0) return { reason: 'no-output' }
  if (written.reduce((sum, each) => sum + dataBytes(each), 0) > COMMAND_OUTPUTS_MAX_BYTES)
    return { reason: 'too-large' }
  const changed = await files.read(written, search)
  if (changed !== undefined) return { reason: 'changed', cause: changed }
  for (const { hex } of prints) search.add(Buffer.from(hex, 'hex'))
  return { effects: ranked(effects).sort(byOrderOfReplay), files, ...search.findings }
}

function ranked(effects: readonly SeenEffect[]): RunOutputs['effects'][number][] {
  const leavesTime = ({ kind }: SeenEffect) => kind !== 'remove' && kind !== 'mode'
  const times = [...new Set(effects.filter(leavesTime).map(({ writtenNs }) => writtenNs))].sort((a, b) => a - b)
  const ranks = new Map(times.map((time, at) => [time, at + 1]))
  return effects.map((effect) => ({ ...effect, rank: leavesTime(effect) ? (ranks.get(effect.writtenNs) ?? 0) : 0 }))
}

const STEPS: Readonly<Record<SeenEffect['kind'], number>> = {
  remove: 0,
  directory: 1,
  file: 2,
  symlink: 2,
  overwrite: 3,
  append: 3,
  touch: 4,
  mode: 5,
}

function byOrderOfReplay(one: SeenEffect, other: SeenEffect): number {
  const outerFirst = one.path < other.path ? -1 : 1
  return (
    STEPS[one.kind] - STEPS[other.kind] || (one.kind === 'remove' || one.kind === 'mode' ? -outerFirst : outerFirst)
  )
}

/** Enough to name the file in which two runs differ. */
const FILES_NAMED_MAX = 32

/** `digest` is equal for runs that have left the same behind. `files` has short digests of some outputs, each with its path. */
export function digestsOf(
  { effects, files }: RunOutputs,
  { prints }: Outcome,
): { readonly digest: Sha256Hex; readonly files: readonly string[] } {
  const describe = ({ kind, path, mode, target, size }: SeenEffect) => {
    const pieces = files.byPath.get(path)?.pieces.map(({ position, digest }) => [position, digest])
    return [path, sha256(JSON.stringify([kind, mode, target, size, pieces]))] as const
  }
  const described = effects.map(describe).sort()
  const named = described.slice(0, FILES_NAMED_MAX).map(([path, digest]) => `${digest.slice(0, 8)} ${path}`)
  return { digest: sha256(JSON.stringify([described, prints])), files: named }
}
