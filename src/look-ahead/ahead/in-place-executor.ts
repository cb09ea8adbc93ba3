import assert from 'node:assert'
import type { Executor, Outcome } from '../../contract/action.ts'
import { type CompileInPlaceComponents, compileInPlace } from '../../execution/executors/compile-in-place.ts'
import type { LentSlots } from '../../worker/lent-slots.ts'

export type InPlaceComponents = CompileInPlaceComponents & {
  readonly slots: Pick<LentSlots, 'lend'>
}

/**
 * Compiles ahead on this machine where no sandbox takes input trees. The compiler reads the user's files, and writes to a
 * temporary directory. Preprocessed source would not do, because it changes clang's debug information.
 */
export function inPlaceExecutor(components: InPlaceComponents): Executor {
  return {
    async execute(job, signal) {
      assert(job.lease !== undefined, 'a compile ahead has a lease')
      const { peer: self } = job.lease
      const busy: Outcome = { kind: 'declined', reason: 'peers-lost', failures: new Map([[self, 'busy']]) }
      const slot = await components.slots.lend(self, signal).catch(() => signal.throwIfAborted())
      if (slot === undefined) return busy
      try {
        const produced = await compileInPlace(components, job, AbortSignal.any([signal, slot.recalled]))
        signal.throwIfAborted()
        if (produced === undefined) return slot.recalled.aborted ? busy : { kind: 'declined', reason: 'internal' }
        const { exitCode, result, readFrom } = produced
        if (readFrom !== undefined) await job.onResult?.(produced)
        return { kind: 'finished', place: { at: 'local', reason: 'peers-busy' }, exitCode, result }
      } finally {
        slot.release()
      }
    },
  }
}
