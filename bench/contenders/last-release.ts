import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { lazy } from '../../src/base/memoize.ts'
import { buildReleased } from '../../test/integration/versions/released-program.ts'
import type { Host } from '../../test/lab/host.ts'
import type { Contender } from './contender.ts'
import { DAEMON_MAX_MS } from './daemons.ts'
import { hybridgrid, startNodes } from './hybridgrid.ts'
import { warmNodes } from './warm-nodes.ts'

const LAST_RELEASE = { version: '0.5.0', commit: '8b50b0ea' }

/** The directory of its commands, which are built on first use. */
const releasedCommands = lazy(async () => {
  const folder = await buildReleased(LAST_RELEASE.commit)
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
  return join(folder, 'bin')
})

/** The last release of hybridgrid, set up like this checkout. */
export const released: Contender = {
  ...hybridgrid,
  name: LAST_RELEASE.version,
  packages: { ...hybridgrid.packages, git: 'git' },
  version: ['echo', LAST_RELEASE.version],
  start: async (field) => {
    const bin = await releasedCommands()
    const launch = (host: Host) => {
      const options = [...(host.hasQuota ? [] : ['--slots', '4']), ...(field.workers.length === 0 ? ['--no-mdns'] : [])]
      const log = join(host.folder, 'node.log')
      return host.spawn([join(bin, 'hg'), 'node', 'start', ...options], { log, timeoutMs: DAEMON_MAX_MS })
    }
    const deployed = await startNodes(field, { launch, bin })
    await warmNodes(field, deployed)
    return deployed
  },
}
