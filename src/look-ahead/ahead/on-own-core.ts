import type { Declined, Job, Result } from '../../contract/action.ts'
import { type CompileInPlaceComponents, compileInPlace } from '../../execution/serving/compile-in-place.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { LentSlots } from '../../worker/lent-slots.ts'

export interface OwnCore {
  readonly self: PeerId
  readonly slots: Pick<LentSlots, 'lend'>
}

/**
 * Compiles ahead on this machine where no sandbox takes input trees. The compiler reads the user's files, and writes to a
 * temporary directory. Preprocessed source would not do, because it changes clang's debug information.
 */
export async function compileOnOwnCore(
  components: CompileInPlaceComponents,
  job: Job,
  { self, slots }: OwnCore,
  signal: AbortSignal,
): Promise<Result | Declined> {
  const busy: Declined = { kind: 'declined', reason: 'peers-lost', failures: new Map([[self, { code: 'busy' }]]) }
  const slot = await slots.lend(self, signal).catch(() => signal.throwIfAborted())
  if (slot === undefined) return busy
  const produced = await compileInPlace(components, job, AbortSignal.any([signal, slot.recalled])).finally(() =>
    slot.release(),
  )
  signal.throwIfAborted()
  if (produced === undefined) return slot.recalled.aborted ? busy : { kind: 'declined', reason: 'internal' }
  return { kind: 'result', place: { at: 'local', reason: 'peers-busy' }, produced }
}
