import assert from 'node:assert/strict'
import { readlinkSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { mustRun } from '../lab/command.ts'
import { inOwnNetwork, ownNetworkMissing } from '../runner/own-network.ts'

const skip = ownNetworkMissing()
const outputOf = async (command: readonly string[]) => (await mustRun(inOwnNetwork(command))).trim()
const SHOW_NETWORK = ['readlink', '/proc/self/ns/net']

test('what a test starts has only its own router, even with a cleared environment', { skip }, async () => {
  const script = 'console.log(Object.keys(os.networkInterfaces()).filter((name) => name !== "lo").join())'
  assert.equal(await outputOf(['env', '-i', process.execPath, '-e', script]), 'eth0')
  assert.match(await outputOf(['ip', 'route', 'show', 'default']), /^default via 198\.51\.100\.1 dev eth0$/)
  assert.notEqual(await outputOf(SHOW_NETWORK), readlinkSync('/proc/self/ns/net'))
})

test('a download runs in the network of the test runner', { skip }, async () => {
  const script = `const { downloading } = require(process.argv[1])
    const [program, ...args] = downloading(process.argv.slice(2))
    child_process.execFileSync(program, args, { stdio: 'inherit' })`
  const module = join(import.meta.dirname, '../../scripts/packages/downloading.ts')
  const network = await outputOf([process.execPath, '-e', script, module, ...SHOW_NETWORK])
  assert.equal(network, readlinkSync('/proc/self/ns/net'))
})
