import { cpuGroups, inGroup } from '../lab/cpu-group.ts'
import { LAB_PREFIX, removeGroup } from '../lab/sweep.ts'

/** Twice the default, because each host of a LAN test has a group, too. */
const WEIGHT = 2

const groups = process.platform === 'linux' ? cpuGroups() : undefined
let count = 0

/**
 * Runs a command in a control group of its own, where those can be made. Workers compile at low priority, so tests that
 * run at the same time would otherwise starve each other's workers. Processes that the command leaves behind are killed.
 */
export async function withOwnCpuShare<T extends { readonly cpuSeconds: number }>(
  command: readonly string[],
  run: (command: readonly string[]) => Promise<T>,
): Promise<T> {
  if (!groups?.quotas) return run(command)
  count += 1
  const group = groups.create(`${LAB_PREFIX}${process.pid}-tests-${count}`, undefined)
  try {
    group.setWeight(WEIGHT)
    const result = await run(inGroup(group, command))
    // The group also counts detached nodes, but not the hosts of a LAN.
    return { ...result, cpuSeconds: Math.max(result.cpuSeconds, group.usedSeconds() ?? 0) }
  } finally {
    removeGroup(group)
  }
}
