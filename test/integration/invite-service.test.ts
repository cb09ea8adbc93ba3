import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { chownSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { eventually } from '../lab/eventually.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { machineEnvironment } from './oracle/oracle-mesh.ts'
import { hasOwnMachine } from './own-machine.ts'
import { undo } from './undo.ts'

const HG = join(import.meta.dirname, '../../bin/hg')
const SERVICE_HOME = '/var/lib/hybridgrid'
const [SERVICE_USER, OTHER_USER] = [61_235, 61_236]
const CONNECTED_MAX_MS = 60_000

if (hasOwnMachine(import.meta.filename)) {
  test('root joins for the system service, without multicast, and the key belongs to the service', async (t) => {
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'mode=755', 'state', '/var/lib'])
    mkdirSync('/etc/systemd/system', { recursive: true })
    writeFileSync('/etc/systemd/system/hybridgrid.service', '')
    const inviter = user('/var/lib/desk', 0, { HG_HOME: '/var/lib/desk', HG_NAME: 'desk' })
    const service = user(SERVICE_HOME, SERVICE_USER, { HG_HOME: SERVICE_HOME })
    const [root, other] = [user('/var/lib/root', 0), user('/var/lib/other', OTHER_USER)]
    for (const each of [inviter, service]) undo(t, () => void each('node', 'stop'))
    const status = (of: typeof root) => JSON.parse(of('node', 'status', '--json').stdout)

    bringKnownCompilers('/var/lib/desk')
    assert.equal(service('node', 'start', '--detach', '--name', 'pi', '--slots', '0').status, 0)
    const before = status(service)
    const invited = inviter('mesh', 'invite')
    const { port } = status(inviter)
    assert.match(invited.stderr, new RegExp(`hg mesh join --peer \\S+:${port}. there and enter ${invited.stdout}`))
    const words = ['mesh', 'join', invited.stdout.trim(), '--peer', `127.0.0.1:${port}`]
    assert.match(other(...words).stderr, /is a system service\n {2}hint: run this command with sudo/)
    assert.match(root(...words.slice(0, 3)).stderr, /mDNS is off/)
    assert.match(root(...words).stderr, /node pi has joined the mesh of desk/)

    const key = join(SERVICE_HOME, 'auto-mesh.key')
    assert.equal(readFileSync(key, 'utf8'), readFileSync('/var/lib/desk/auto-mesh.key', 'utf8'))
    assert.deepEqual([statSync(key).uid, statSync(key).mode & 0o777], [SERVICE_USER, 0o600])
    const after = status(service)
    assert.deepEqual([after.pid, after.port], [before.pid, before.port])
    await eventually('the two nodes are connected', CONNECTED_MAX_MS, async () => status(service).peers === 1)
  })
}

/** Creates a home directory, and returns a function that runs `hg` as its user. */
function user(home: string, uid: number, variables: Readonly<Record<string, string>> = {}) {
  mkdirSync(home)
  chownSync(home, uid, uid)
  const env = { ...machineEnvironment(), HOME: home, HG_MDNS: 'off', HG_PORT: '0', HG_HTTP_PORT: '0', ...variables }
  return (...words: readonly string[]) => spawnSync(HG, words, { cwd: home, env, uid, gid: uid, encoding: 'utf8' })
}
