import { setTimeout } from 'node:timers/promises'
import { systemClock } from '../../src/base/clock.ts'
import { fields, list } from '../../src/base/data/shape.ts'
import { PEERS_MAX, TOOLCHAINS_MAX } from '../../src/base/limits/limits.ts'
import { agentOf } from '../../src/cli/agent-client.ts'
import { eventually } from '../../test/lab/eventually.ts'
import type { Host } from '../../test/lab/host.ts'
import { compilersInstalled } from '../../test/lab/mesh.ts'

/** For a client of a tenth of a core, which needs half a minute to start. */
const WHOLE_MAX_MS = 60_000
/** A node on a tenth of a core needs most of a minute. */
const REST_MAX_MS = 90_000
const LOOK_MS = 1_000
/** Of a core, for each node: one that has nothing left to do takes a fifth of it. */
const REST_SHARE = 0.04

/** The part of a list of nodes that benchmarks read. They also run the last release, whose list has other fields. */
export const isNodeList = list(fields({ toolchains: list(fields({}), TOOLCHAINS_MAX) }), PEERS_MAX + 1)

/**
 * Waits until the nodes of all hosts know each other and the compilers of each. It asks them from outside: to start `hg peers` again and
 * again takes a small host the CPU that its node needs.
 */
export async function meshWhole(hosts: readonly Host[]): Promise<void> {
  const least = compilersInstalled()
  const knowsAll = async ({ home }: Host) => {
    const listed = (await agentOf(home, systemClock)('peers', isNodeList)) ?? []
    return listed.length === hosts.length && listed.every(({ toolchains }) => toolchains.length >= least)
  }
  for (const host of hosts) {
    await eventually(`${host.name} knows all nodes and their compilers`, WHOLE_MAX_MS, async () => {
      const knows = await knowsAll(host).catch(() => false) // It is still starting.
      if (!knows) await setTimeout(LOOK_MS / 4)
      return knows
    })
  }
}

/** Waits until no node does more than one that rests; that others use the machine keeps nobody waiting for long. */
export async function meshAtRest(hosts: readonly Host[]): Promise<void> {
  const used = () => hosts.reduce((sum, host) => sum + (host.cpuSeconds() ?? 0), 0)
  const restSeconds = (hosts.length * REST_SHARE * LOOK_MS) / 1000
  for (let waitedMs = 0; waitedMs < REST_MAX_MS; waitedMs += LOOK_MS) {
    const before = used()
    await setTimeout(LOOK_MS)
    if (used() - before < restSeconds) return
  }
}
