import { existsSync, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { keepFolder } from '../../scripts/packages/keep-folder.ts'
import { buildReleased, LAST_RELEASE } from '../../test/integration/versions/released-program.ts'
import type { Host } from '../../test/lab/host.ts'
import { cacheFolder, copyTree } from '../../test/lan/builds/debian-source.ts'
import type { Contender, Deployed, Field } from './contender.ts'
import { DAEMON_MAX_MS } from './daemons.ts'
import { hybridgrid, hybridgridCompatible, startNodes } from './hybridgrid.ts'
import { warmNodes } from './warm-nodes.ts'

/** A built checkout of a release, which is made on first use and kept. */
export async function releasedCheckout(commit: string = LAST_RELEASE.commit): Promise<string> {
  const kept = join(cacheFolder(), `hybridgrid-${commit}`)
  if (existsSync(kept)) return kept
  const built = await buildReleased(commit)
  rmSync(join(built, 'node_modules'), { recursive: true }) // Only its build needs them.
  mkdirSync(cacheFolder(), { recursive: true })
  await copyTree(built, `${kept}.${process.pid}`)
  keepFolder(`${kept}.${process.pid}`, kept)
  rmSync(built, { recursive: true })
  return kept
}

/** The last release of hybridgrid, set up like this checkout. */
export const released: Contender = {
  ...hybridgrid,
  name: LAST_RELEASE.version,
  packages: { ...hybridgrid.packages, git: 'git' },
  version: ['echo', LAST_RELEASE.version],
  start: startReleased,
}

/** The last release on the desk, with `hgbuild --compatible`. */
export const releasedCompatible: Contender = {
  ...hybridgridCompatible,
  name: released.name,
  packages: released.packages,
  version: released.version,
  checkout: releasedCheckout,
}

async function startReleased(field: Field): Promise<Deployed> {
  const bin = join(await releasedCheckout(), 'bin')
  const launch = (host: Host) => {
    const settings = [...(host.hasQuota ? [] : ['--slots', '4']), ...(field.workers.length === 0 ? ['--no-mdns'] : [])]
    const log = join(host.folder, 'node.log')
    return host.spawn([join(bin, 'hg'), 'node', 'start', ...settings], { log, timeoutMs: DAEMON_MAX_MS })
  }
  const deployed = await startNodes(field, { launch, bin })
  await warmNodes(field, deployed)
  return deployed
}
