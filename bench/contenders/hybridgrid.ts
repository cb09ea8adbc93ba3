import { randomBytes } from 'node:crypto'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { JOBS_LISTED_MAX } from '../../src/status/job-listing.ts'
import { describeResult, type Running } from '../../test/lab/command.ts'
import type { Host } from '../../test/lab/host.ts'
import { launchNode } from '../../test/lab/mesh.ts'
import type { Contender, Deployed, Field } from './contender.ts'
import { endAll } from './daemons.ts'
import { hybridgridCounts, hybridgridLookAhead } from './hybridgrid-log.ts'
import { WARM_FILES, warmNodes } from './warm-nodes.ts'
import { meshWhole } from './whole-mesh.ts'

/** What this repository is. */
export const hybridgrid: Contender = {
  name: 'hybridgrid',
  packages: { gcc: 'gcc', bwrap: 'bubblewrap' },
  version: ['hg', '--version'],
  settings: [
    'a free core of the client compiles along where that ends sooner, which is its own default, in every suite; which tables have the others set up so too is said below each',
    '`hg node start` on every host, which find each other over mDNS, and `hgbuild` before the command; strangers compile in the sandbox',
    `the nodes are up before, as those of people are: they have compiled ${WARM_FILES} files of a few lines, and a build begins when they have nothing left to do`,
    '`--slots 4` on hosts without a share of their own: a node offers its slots less the cores that others use, and hosts that share all cores take each other for such others',
  ],
  // Nodes tell each other every second how they are.
  quietWhenIdle: false,
  start: async (field) => {
    const deployed = await startNodes(field)
    await warmNodes(field, deployed)
    return deployed
  },
}

/** hybridgrid on workers that have another build of the client's clang. */
export const hybridgridCompatible: Contender = {
  ...hybridgrid,
  settings: [...hybridgrid.settings, '`hgbuild --compatible`, in a mesh with a key'],
  mixesCompilers: true,
  start: async (field) => {
    const deployed = await startNodes(field, { options: ['--compatible'] })
    await warmNodes(field, deployed)
    return deployed
  },
}

export interface NodesInit {
  /** Further options of `hgbuild`. */
  readonly options?: readonly string[]
  readonly launch?: (host: Host) => Running
  /** The directory of the client's `hg` and `hgbuild`, if they are not this checkout's. */
  readonly bin?: string
}

/** Starts a node on each host, with a state directory that holds only a new mesh key. */
export async function startNodes(
  { client, workers }: Field,
  { launch, bin = '', options = [] }: NodesInit = {},
): Promise<Deployed> {
  const hosts = [client, ...workers]
  const key = `${randomBytes(32).toString('hex')}\n`
  for (const { home } of hosts) {
    await rm(home, { recursive: true, force: true })
    await mkdir(home)
    await writeFile(join(home, 'mesh.key'), key, { mode: 0o600 })
  }
  const nodes = hosts.map((host) => launch?.(host) ?? launchNode(host, ...(workers.length === 0 ? ['--no-mdns'] : [])))
  await meshWhole(hosts).catch(async (error) => {
    await endAll(nodes) // They would disturb whoever is measured next.
    throw error
  })
  const inside = (command: readonly string[]) => ({
    argv: [join(bin, 'hgbuild'), '--quiet', ...options, ...command],
    env: {},
  })
  const ask = async (...args: string[]) => {
    const result = await client.run([join(bin, 'hg'), ...args, '--json'])
    if (result.exitCode !== 0) throw new Error(describeResult(result))
    return result.stdout
  }
  return {
    inside,
    elsewhere: async (_host, command) => inside(command),
    cc: ['gcc'],
    counts: async () => hybridgridCounts(await ask('stats')),
    lookAhead: async () => hybridgridLookAhead(await ask('stats')),
    jobLog: () => ask('jobs', '--last', String(JOBS_LISTED_MAX)),
    complaints: () => [], // Its counters say it.
    stop: () => endAll(nodes),
  }
}
