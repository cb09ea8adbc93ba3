import { readFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestContext } from 'node:test'
import { silentLog } from '../../../src/base/log.ts'
import { startNode } from '../../../src/node/node.ts'
import type { RunningNode } from '../../../src/node/running-node.ts'
import { resolveSettings } from '../../../src/node/settings/settings.ts'
import { bringKnownCompilers } from '../../lab/known-compilers.ts'
import { makeMember } from '../../lab/mesh-member.ts'
import { nodesReady } from '../../lab/nodes.ts'
import { PLAIN_MEMBERSHIP } from '../../lab/plain-membership.ts'
import { STARTS_NO_BUILDS } from '../../lab/starts-no-builds.ts'
import { undo } from '../undo.ts'

export type GatewayNode = RunningNode & { readonly home: string }

/** A folder that goes with its test. */
export async function folderOf(t: TestContext): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'hg-gateway-'))
  undo(t, () => rm(folder, { recursive: true, force: true, maxRetries: 3 }))
  return folder
}

/** A whole node on ports that are free, which compiles for nobody and finds only the peers that it is told. Another's home is that of one that was stopped. */
export async function startGatewayNode(
  t: TestContext,
  flags: Readonly<Record<string, unknown>> = {},
  homeOfAnother?: string,
): Promise<GatewayNode> {
  const home = homeOfAnother ?? (await folderOf(t))
  bringKnownCompilers(home)
  makeMember(home)
  const settings = resolveSettings({
    flags: { name: 'gateway', port: '0', 'http-port': '0', slots: '0', mdns: false, ...flags },
    env: { HG_LOOKUP_GRACE_MS: '10000' },
    file: undefined,
    machine: { hostname: 'gateway', cores: 1 },
    cwd: home,
  })
  const node = await startNode(settings, {
    stateDirectory: home,
    known: home,
    log: silentLog,
    sandboxHelper: join(home, 'none'),
    pageFolder: join(home, 'none'),
    version: '0.0.0',
    renewsIdentity: false,
    builds: STARTS_NO_BUILDS,
    membership: PLAIN_MEMBERSHIP,
  })
  undo(t, () => node.stop())
  return { ...node, home }
}

/** Where a node's gateway is. */
export function urlOf(node: RunningNode, path = ''): string {
  return `http://127.0.0.1:${node.httpPort}${path}`
}

/** Makes the nodes of this process behave as on macOS until the test ends, and returns the token. */
export function requireToken(t: TestContext, node: GatewayNode): string {
  const { platform } = process
  Object.defineProperty(process, 'platform', { value: 'darwin' })
  undo(t, () => void Object.defineProperty(process, 'platform', { value: platform }))
  return readFileSync(join(node.home, 'http.token'), 'utf8').trim()
}

/** Two nodes that know each other, and no more. */
export async function startTwoNodes(t: TestContext): Promise<readonly [GatewayNode, GatewayNode]> {
  const one = await startGatewayNode(t, { name: 'one' })
  const other = await startGatewayNode(t, { name: 'other', peer: [`127.0.0.1:${one.port}`] })
  await nodesReady(one.home, other.home)
  return [one, other]
}
