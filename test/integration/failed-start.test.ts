import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { agentAddress } from '../../src/base/launcher/agent-address.ts'
import { silentLog } from '../../src/base/log.ts'
import { startNode } from '../../src/node/node.ts'
import { resolveSettings } from '../../src/node/settings/settings.ts'
import { PLAIN_MEMBERSHIP } from '../lab/plain-membership.ts'
import { STARTS_NO_BUILDS } from '../lab/starts-no-builds.ts'
import { undo } from './undo.ts'

test('a node that cannot serve its pages leaves no socket and no work behind, and the next one starts', async (t) => {
  const home = mkdtempSync(join(tmpdir(), 'hg-failed-'))
  undo(t, () => rmSync(home, { recursive: true, force: true, maxRetries: 3 }))
  const start = (httpHost: string) => {
    const flags = { port: '0', 'http-port': '0', 'http-host': httpHost, slots: '0', mdns: false }
    const machine = { hostname: 'failed', cores: 1 }
    const settings = resolveSettings({ flags, env: {}, file: undefined, machine, cwd: home })
    const init = {
      stateDirectory: home,
      known: home,
      log: silentLog,
      sandboxHelper: '/nowhere',
      pageFolder: '/nowhere',
      version: '0.0.0',
    }
    return startNode(settings, {
      ...init,
      renewsIdentity: false,
      builds: STARTS_NO_BUILDS,
      membership: PLAIN_MEMBERSHIP,
    })
  }
  await assert.rejects(start('192.0.2.1'), /not an address of this machine/)
  assert.equal(existsSync(agentAddress(home)), false)
  assert.deepEqual(existsSync(join(home, 'work')) ? readdirSync(join(home, 'work')) : [], [])
  const node = await start('127.0.0.1')
  await node.stop()
})
