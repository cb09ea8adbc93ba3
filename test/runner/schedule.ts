import { cpuSecondsOf, nextIndex, type Times } from './test-times.ts'

// Decides which commands a machine runs, and in which order. Nothing here depends on what a commit has changed.

interface Named {
  readonly name: string
}

/** One of several machines that divide the commands between them. */
export interface Shard {
  /** From 1 to `count`. */
  readonly index: number
  readonly count: number
}

/** Parses a value of `HG_TEST_SHARD`, such as `2/3`. Without one, this machine runs everything. */
export function parseShard(text: string | undefined): Shard {
  const [, index = 0, count = 0] = /^(\d{1,3})\/(\d{1,3})$/.exec(text || '1/1')?.map(Number) ?? []
  if (index < 1 || index > count) throw new Error(`HG_TEST_SHARD is a part and a total, such as 2/3, not '${text}'`)
  return { index, count }
}

/** The commands of one shard. Each command is in exactly one, and all shards take about equally long. */
export function inShard<T extends Named>(commands: readonly T[], times: Times, { index, count }: Shard): readonly T[] {
  return divide(commands, times, count)[index - 1] ?? []
}

export interface RunBatchesInit {
  readonly times: Times
  /** How many commands run at once. */
  readonly slots: number
  /** Once this is true, no further command starts. */
  readonly isLate: () => boolean
}

/** Runs the batches one after another, without a pause between them. Returns the commands that did not start in time. */
export async function runBatches<T extends Named>(
  batches: readonly (readonly T[])[],
  run: (command: T) => Promise<unknown>,
  { times, slots, isLate }: RunBatchesInit,
): Promise<readonly T[]> {
  const queues = batches.map((batch) => [...batch])
  const fill = async (slot: number) => {
    for (const queue of queues) {
      while (queue.length > 0 && !isLate()) {
        const names = queue.map(({ name }) => name)
        for (const next of queue.splice(nextIndex(names, times, slot), 1)) await run(next)
      }
    }
  }
  await Promise.all(Array.from({ length: slots }, (_, slot) => fill(slot)))
  return queues.flat()
}

/** Gives each command to the part with the least CPU time so far, the longest command first. */
function divide<T extends Named>(commands: readonly T[], times: Times, count: number): T[][] {
  const parts = Array.from({ length: count }, () => ({ commands: [] as T[], cpuSeconds: 0 }))
  const cost = ({ name }: T) => cpuSecondsOf(name, times)
  for (const command of commands.toSorted((one, other) => cost(other) - cost(one))) {
    const shortest = parts.reduce((best, part) => (part.cpuSeconds < best.cpuSeconds ? part : best))
    shortest.commands.push(command)
    shortest.cpuSeconds += cost(command)
  }
  return parts.map((part) => part.commands)
}
