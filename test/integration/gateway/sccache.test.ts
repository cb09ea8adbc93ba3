import assert from 'node:assert/strict'
import { readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { suite, type TestContext, test } from 'node:test'
import { eventually } from '../../lab/eventually.ts'
import { flushNodes } from '../../lab/nodes.ts'
import { sccacheWithWebdav } from '../../setup/newer-tools.ts'
import { startSccache } from '../sccache-server.ts'
import { folderOf, requireToken, startGatewayNode, startTwoNodes, urlOf } from './gateway-node.ts'
import { runTool } from './run-tool.ts'

const sccache = sccacheWithWebdav() ?? ''
const skip = sccache === '' ? 'no sccache here can use WebDAV' : false

suite('sccache, over the gateway as WebDAV', { skip }, () => {
  test('hits what another machine compiled', async (t) => {
    const node = await startGatewayNode(t)
    const folder = await folderOf(t)
    await writeFile(join(folder, 'main.c'), 'int main(void) { return 4; }\n')
    const first = await compileOnce(t, urlOf(node, '/cache/sccache'), folder)
    assert.deepEqual(first.counts, { hits: 0, misses: 1, writeErrors: 0, readErrors: 0 })
    const second = await compileOnce(t, urlOf(node, '/cache/sccache'), folder)
    assert.deepEqual(second.counts, { hits: 1, misses: 0, writeErrors: 0, readErrors: 0 })
    assert.deepEqual(second.object, first.object)
  })

  test('hits with the token, where the node cannot tell who connects', async (t) => {
    const node = await startGatewayNode(t)
    const folder = await folderOf(t)
    await writeFile(join(folder, 'main.c'), 'int main(void) { return 6; }\n')
    const endpoint = urlOf(node, '/cache/sccache')
    const more = { SCCACHE_WEBDAV_TOKEN: requireToken(t, node) }
    assert.equal((await fetch(`${endpoint}/a`)).status, 403)
    assert.equal((await compileOnce(t, endpoint, folder, more)).counts.writeErrors, 0)
    assert.equal((await compileOnce(t, endpoint, folder, more)).counts.hits, 1)
  })

  test('hits through one node what was compiled beside another', async (t) => {
    const [one, other] = await startTwoNodes(t)
    const folder = await folderOf(t)
    await writeFile(join(folder, 'main.c'), 'int main(void) { return 5; }\n')
    const first = await compileOnce(t, urlOf(one, '/cache/sccache'), folder)
    assert.equal(first.counts.misses, 1)
    await flushNodes(one.home)
    const second = await compileOnce(t, urlOf(other, '/cache/sccache'), folder, { SCCACHE_WEBDAV_RW_MODE: 'READ_ONLY' })
    assert.equal(second.counts.hits, 1)
    assert.deepEqual(second.object, first.object)
  })
})

/** Compiles as a machine would on which sccache was just started. */
async function compileOnce(
  t: TestContext,
  endpoint: string,
  folder: string,
  more: Readonly<Record<string, string>> = {},
) {
  const object = join(folder, 'main.o')
  await rm(object, { force: true })
  const settings = { SCCACHE_WEBDAV_ENDPOINT: endpoint, SCCACHE_WEBDAV_RW_MODE: 'READ_WRITE', HOME: folder, ...more }
  const run = { cwd: folder, env: await startSccache(t, sccache, settings) }
  const stats = () => runTool([sccache, '--show-stats', '--stats-format=json'], run)
  await runTool([sccache, 'gcc', '-O2', '-c', 'main.c', '-o', 'main.o'], run)
  // It answers before it has stored.
  const counts = await eventually('sccache has stored what it compiled', 20_000, async () => {
    const { stored, ...told } = countsIn(await stats())
    return (settings.SCCACHE_WEBDAV_RW_MODE === 'READ_ONLY' || told.misses === stored + told.writeErrors) && told
  })
  await runTool([sccache, '--stop-server'], run)
  return { object: await readFile(object), counts }
}

function countsIn(stats: string) {
  const told = JSON.parse(stats).stats
  const sum = (each: { counts: Record<string, number> }) => Object.values(each.counts).reduce((a, b) => a + b, 0)
  return {
    hits: sum(told.cache_hits),
    misses: sum(told.cache_misses),
    stored: Number(told.cache_writes),
    writeErrors: Number(told.cache_write_errors),
    readErrors: Number(told.cache_read_errors),
  }
}
