import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { agentOf, isAnything } from '../../src/cli/agent-client.ts'
import { isNodeStatus, isWorkerList } from '../../src/status/snapshot.ts'
import { runCommand } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import { nodeListens, nodesReady } from '../lab/nodes.ts'
import { slowSource } from '../lab/slow-source.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from './loopback-node.ts'

const BIN = join(import.meta.dirname, '../../bin')

suite('a machine whose user wants it back', () => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'hg-pause-')))
  let laptop: LoopbackNode
  let desk: LoopbackNode
  before(async () => {
    desk = await startLoopbackNode(cwd, 'desk', { flags: ['--slots', '1'] })
    laptop = await startLoopbackNode(cwd, 'laptop', { others: [desk] })
  })
  after(async () => {
    await stopLoopbackNodes([laptop, desk])
    rmSync(cwd, { recursive: true, force: true, maxRetries: 3 })
  })

  const run = async ({ env }: LoopbackNode, command: string, expected = 0) => {
    const [program = '', ...args] = command.split(' ')
    const { stdout, stderr, exitCode } = await runCommand([join(BIN, program), ...args], { cwd, env })
    assert.equal(exitCode, expected, stderr)
    return stdout + stderr
  }
  const ask = ({ status }: LoopbackNode) => agentOf(status.home, systemClock)
  const listed = async () => (await ask(desk)('peers', isWorkerList))?.find(({ self }) => !self)
  const offers = (slots: number) => eventually(`${slots} slots`, 10_000, async () => (await listed())?.slots === slots)
  const getsHelp = async (node: LoopbackNode) => {
    writeFileSync(join(cwd, 'a.cc'), 'int a;\n')
    await nodesReady(desk, laptop)
    await eventually('the end of the last compile is announced', 10_000, async () =>
      (await ask(node)('peers', isWorkerList))?.every(({ running }) => running === 0),
    )
    assert.match(await run(node, 'hgbuild --no-cache c++ -c a.cc'), /\[remote/)
  }

  test('hands a running compile back, and still gets help itself', async () => {
    await getsHelp(desk)
    writeFileSync(join(cwd, 'slow.cc'), slowSource('slow'))
    const compiling = run(desk, 'hgbuild c++ -c slow.cc')
    await eventually('the compile runs', 20_000, async () => (await ask(laptop)('status', isNodeStatus))?.running === 1)
    await ask(laptop)('pause', isAnything, { until: null }) // `hg` might start too slowly.
    assert.match(await compiling, /^\[local peers-busy\]/)
    assert.match(await run(desk, 'hg peers'), /^laptop .* paused /m)
    await getsHelp(laptop)
  })

  test('restarts with its options, its pause and new settings, but not with broken ones', async () => {
    assert.match(await run(laptop, 'hg pause 2h'), /^paused until [\d :-]+;/)
    const config = join(laptop.status.home, 'config.toml')
    writeFileSync(config, 'slots = "many"\n')
    assert.match(await run(laptop, 'hg node restart', 1), /was not restarted: .*slots/)
    writeFileSync(config, 'http-host = "192.0.2.7"\n')
    assert.match(await run(laptop, 'hg node restart', 1), /was not restarted: http-host 192\.0\.2\.7 is not an address/)
    writeFileSync(config, 'slots = 0\ncache-size = "1G"\n')
    assert.match(await run(laptop, 'hg node restart'), /node laptop has restarted/)
    assert.match(await run(laptop, 'hg node status'), /slots +paused until \d/)
    await eventually('it is back', 20_000, async () => (await listed())?.cacheBytes === 2 ** 30)
  })

  test('changes its slots while it runs, even from none', async () => {
    assert.equal(await run(laptop, 'hg resume'), 'resumed\n')
    assert.match(await run(laptop, 'hg config set slots 1'), /uses this now/)
    await offers(1)
    await getsHelp(desk)
    await run(laptop, 'hg config set slots 0')
    await offers(0)
  })

  test('is not lost after a stop, and can be paused before its next build', async (t) => {
    await run(laptop, 'hg node stop')
    await eventually('it has left', 10_000, async () => (await listed()) === undefined)
    assert.deepEqual(JSON.parse(await run(desk, 'hg peers --json')).lost, [])
    await run(laptop, 'hg pause')
    t.after(() => run(laptop, 'hg node stop'))
    await run(laptop, 'hgbuild c++ -c a.cc')
    await nodeListens(laptop)
    await run(laptop, 'hg node restart')
    assert.match(await run(laptop, 'hg node status'), /slots +paused,/)
  })
})
