import type { ResultMemory } from '../../cache/result-memory.ts'
import type { Executor } from '../../contract/action.ts'

/** Lets a job reserve memory for its new result, and releases that once the result is delivered and stored. */
export function memoryExecutor(memory: ResultMemory, inner: Executor): Executor {
  return {
    async execute(job, signal) {
      const held: (() => void)[] = []
      const release = () => {
        for (const each of held.splice(0)) each()
      }
      const reserve = async (bytes: number, until: AbortSignal) => {
        release() // A second attempt must not wait for the first one's room.
        held.push(await memory.reserve(bytes, until))
      }
      const running = inner.execute({ ...job, resultMemory: { fits: (bytes) => memory.fits(bytes), reserve } }, signal)
      void running.then((outcome) => (outcome.kind === 'finished' ? outcome.stored : undefined)).then(release, release)
      return running
    },
  }
}
