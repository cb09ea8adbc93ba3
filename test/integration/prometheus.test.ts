import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { fields, list, text } from '../../src/base/data/shape.ts'
import { mustRun, type Running, startCommand } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import { programsMissing } from '../lab/support.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from './loopback-node.ts'

const EXAMPLES = join(import.meta.dirname, '../../examples/monitoring')
const WAIT_MS = 60_000

const isTargets = fields({
  data: fields({ activeTargets: list(fields({ health: text, lastError: text }), 10) }),
})
const isSeries = fields({ data: fields({ result: list(fields({ metric: isAnyObject }), 1_000) }) })
function isAnyObject(value: unknown): value is Readonly<Record<string, string>> {
  return typeof value === 'object' && value !== null
}

suite('Prometheus', { skip: programsMissing('prometheus', 'promtool') }, () => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-prometheus-')))
  let node: LoopbackNode
  let prometheus: Running | undefined
  let address: string

  before(async () => {
    node = await startLoopbackNode(folder, 'scraped', { flags: ['--slots', '1'] })
    writeFileSync(join(folder, 'a.c'), 'int a;\n')
    // The second time it comes from the cache.
    const compile = [join(import.meta.dirname, '../../bin/hgbuild'), 'cc', '-c', 'a.c']
    for (let time = 0; time < 2; time++) await mustRun(compile, { cwd: folder, env: node.env })
    address = `127.0.0.1:${node.status.httpPort}`
  })
  after(async () => {
    prometheus?.kill('SIGTERM')
    await prometheus?.ended
    await stopLoopbackNodes([node])
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
  })

  test('accepts the metrics', async () => {
    const input = await (await fetch(`http://${address}/metrics`)).text()
    const { status, stdout, stderr } = spawnSync('promtool', ['check', 'metrics'], { input, encoding: 'utf8' })
    assert.deepEqual([status, stdout, stderr], [0, '', ''])
  })

  test('scrapes a node as the example has it, and knows all that the dashboard asks for', async () => {
    const example = readFileSync(join(EXAMPLES, 'prometheus.yml'), 'utf8')
    const configuration = join(folder, 'prometheus.yml')
    const sooner = example.replace(/scrape_interval: \w+/, 'scrape_interval: 1s')
    writeFileSync(configuration, sooner.replace('localhost:8080', address))
    await mustRun(['promtool', 'check', 'config', configuration])
    const log = join(folder, 'prometheus.log')
    const storage = `--storage.tsdb.path=${join(folder, 'series')}`
    const argv = ['prometheus', `--config.file=${configuration}`, storage, '--web.listen-address=127.0.0.1:0']
    prometheus = startCommand(argv, { log, cwd: folder })
    const port = await eventually('Prometheus listens', WAIT_MS, () =>
      /"Listening on" address=127\.0\.0\.1:(\d+)/.exec(readFileSync(log, 'utf8'))?.at(1),
    )
    await eventually('Prometheus is ready', WAIT_MS, async () => (await fetch(`http://127.0.0.1:${port}/-/ready`)).ok)
    const ask = async (path: string) => (await fetch(`http://127.0.0.1:${port}/api/v1/${path}`)).json()

    await eventually('the node is scraped', WAIT_MS, async () => {
      const targets: unknown = await ask('targets')
      assert.ok(isTargets(targets))
      assert.deepEqual(targets.data.activeTargets.map(({ lastError }) => lastError).filter(Boolean), [])
      return targets.data.activeTargets.some(({ health }) => health === 'up')
    })
    const dashboard = readFileSync(join(EXAMPLES, 'grafana-dashboard.json'), 'utf8')
    const names = new Set(dashboard.match(/\b(?:hybridgrid|process)_\w+/g))
    assert.ok(names.size > 3)
    for (const name of names) {
      await eventually(`${name} is known`, WAIT_MS, async () => {
        const series: unknown = await ask(`query?query=${name}`)
        return isSeries(series) && series.data.result.length > 0
      })
    }
  })
})
