import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { ifThere } from '../../src/base/files/if-there.ts'
import { belongings } from '../../src/cli/belongings.ts'
import { describeResult } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import { makeMember } from '../lab/mesh-member.ts'
import { flushCalls, flushNodes, nodesReady } from '../lab/nodes.ts'
import { undo } from './undo.ts'
import { runVersion, startVersion, type VersionNode } from './versions/version-node.ts'

const PRESENT = join(import.meta.dirname, '../..')
const WAIT_MS = 60_000

test('results name their producer, and can be replaced and blocked', async (t) => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-provenance-')))
  undo(t, () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  for (const name of ['pi', 'laptop']) makeMember(join(folder, name))
  const start = (name: string, ...options: string[]) =>
    startVersion(t, PRESENT, {
      home: join(folder, name),
      options: ['--name', name, '--lookup-grace-ms', '10000', ...options],
    })
  const attempt = ({ home }: VersionNode, ...words: ['hg' | 'hgbuild', ...string[]]) =>
    runVersion(PRESENT, words, { home, cwd: folder })
  const run = async (...args: Parameters<typeof attempt>) => {
    const result = await attempt(...args)
    assert.equal(result.exitCode, 0, describeResult(result))
    return result.stdout + result.stderr
  }
  const compile = (node: VersionNode, source: string, ...options: string[]) =>
    run(node, 'hgbuild', '-v', ...options, 'gcc', '-c', source)
  /** Asserts that `source` is a cache hit that `producer` compiled. */
  const hits = async (node: VersionNode, source: string, producer: string) => {
    await flushNodes(node.home)
    assert.match(await compile(node, source), /\[cache/)
    await flushCalls(node.home)
    assert.match(await run(node, 'hg', 'why', source), new RegExp(`Produced by: ${producer}\\.`))
  }
  let sources = 0
  /** Compiles a new source on `worker`, and returns its name. */
  const compiledOn = async (worker: string, node: VersionNode) => {
    const source = `source${++sources}.c`
    writeFileSync(join(folder, source), `int value = ${sources};\n`)
    assert.match(await compile(node, source, '--no-fallback'), new RegExp(`\\[remote ${worker}\\]`))
    return source
  }

  const pi = await start('pi')
  let laptop = await start('laptop', '--slots', '0', '--peer', `127.0.0.1:${pi.status.port}`)
  await nodesReady(pi.home, laptop.home)
  const [replaced, blocked] = [await compiledOn('pi', laptop), await compiledOn('pi', laptop)]
  for (const source of [replaced, blocked]) await hits(laptop, source, 'pi')

  await t.test('a blocked client compiles locally, and --recache stores that result', async () => {
    await run(pi, 'hg', 'peer', 'block', 'laptop')
    assert.doesNotMatch(await compile(laptop, replaced, '--recache'), /\[(cache|remote)/)
    await hits(laptop, replaced, 'laptop')
    await run(pi, 'hg', 'peer', 'unblock', 'laptop')
    await compiledOn('pi', laptop)
  })

  await t.test('--recache replaces the result on the other node, which keeps the notice', async () => {
    await compile(pi, replaced, '--recache')
    await flushNodes(pi.home)
    await eventually('the notice arrives', WAIT_MS, () =>
      ifThere(() => readFileSync(join(laptop.home, 'notices.cbor'), 'latin1'))?.includes(pi.status.id),
    )
    await hits(laptop, replaced, 'pi')
  })

  await t.test('a machine that is off is named and can be blocked, which survives a restart', async () => {
    await pi.stop()
    await laptop.stop()
    laptop = await start('laptop')
    await hits(laptop, blocked, 'pi')
    await run(laptop, 'hg', 'peer', 'block', 'pi')
    await laptop.stop()
    laptop = await start('laptop')
    assert.match(await run(laptop, 'hg', 'peers'), /^blocked: pi;/m)
    assert.doesNotMatch(await compile(laptop, blocked), /\[cache/)
    await hits(laptop, blocked, 'laptop')
    const home = join(folder, 'pi')
    await startVersion(t, PRESENT, { home, options: ['--name', 'berry', '--peer', `127.0.0.1:${laptop.status.port}`] })
    await eventually('it stays blocked under a new name', WAIT_MS, async () =>
      /^blocked: berry;/m.test(await run(laptop, 'hg', 'peers')),
    )
    assert.match(await run(laptop, 'hg', 'jobs', '--from', 'berry'), /source\d+\.o/)
    await run(laptop, 'hg', 'peer', 'unblock', 'berry')
    assert.doesNotMatch(await run(laptop, 'hg', 'peers'), /blocked/)
    assert.match((await attempt(laptop, 'hg', 'peer', 'block', 'nobody')).stderr, /no other machine named nobody/)
  })

  await t.test('hg uninstall knows every file that the node has made', async () => {
    await laptop.stop()
    const { home } = laptop
    rmSync(join(home, 'test.log'))
    const found = belongings({ stateDirectory: home, env: { HG_HOME: home }, userHome: folder, userId: 0 })
    assert.ok(
      found.some(({ path }) => path === home),
      readdirSync(home).join(' '),
    )
  })
})
