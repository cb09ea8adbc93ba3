import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, type TestContext, test } from 'node:test'
import { isStats } from '../../../src/status/job-listing.ts'
import { mustRun } from '../../lab/command.ts'
import { eventually } from '../../lab/eventually.ts'
import { askNode, flushNodes } from '../../lab/nodes.ts'
import { programsMissing } from '../../lab/support.ts'
import { type LoopbackNode, type LoopbackNodeInit, startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { EditedProject } from './edited-compile.ts'

const HG = join(import.meta.dirname, '../../../bin/hg')
const skip = programsMissing('gcc')
const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-second-keys-')))
after(() => rmSync(folder, { recursive: true, force: true }))

const COMMAND = ['gcc', '-O2', '-MD', '-c', 'a.c']
const files = (comment: string, version = '1') => ({
  'a.c': '#include "api.h"\nint f(void) { return LIMIT; }\n',
  'api.h': `/* ${comment} */\n#define VERSION ${version}\n#define LIMIT 4\n`,
})

async function startNode(t: TestContext, name: string, init?: LoopbackNodeInit): Promise<LoopbackNode> {
  const node = await startLoopbackNode(mkdtempSync(join(folder, 'node-')), name, { meshKey: '5a'.repeat(32), ...init })
  t.after(() => stopLoopbackNodes([node]))
  return node
}

/** A checkout of its own, in which a command has run. */
async function built(node: LoopbackNode, texts: Readonly<Record<string, string>>, options?: readonly string[]) {
  const project = new EditedProject(folder, node)
  project.write(texts)
  const { job } = await project.compile(COMMAND, options)
  await flushNodes(node)
  return { project, job }
}

async function resultsOf({ env }: LoopbackNode): Promise<number> {
  return JSON.parse(await mustRun([HG, 'cache', 'stats', '--json'], { env })).results
}

async function jobAfter(node: LoopbackNode, texts: Readonly<Record<string, string>>) {
  const project = new EditedProject(folder, node)
  project.write(texts)
  return project.compare(COMMAND)
}

test('a CI job gets such hits from an archive, also after a job that had only ordinary hits', { skip }, async (t) => {
  const [first, second, archive] = [await startNode(t, 'first'), await startNode(t, 'second'), join(folder, 'archive')]
  await built(first, files('one'))
  const passOn = async (from: LoopbackNode, to: LoopbackNode) => {
    assert.match(await mustRun([HG, 'cache', 'export', '--used', archive], { env: from.env }), /exported 1 result /)
    await mustRun([HG, 'cache', 'import', archive], { env: to.env })
  }
  await passOn(first, second)
  assert.equal((await built(second, files('one'))).job.cache, 'local')
  const third = await startNode(t, 'third')
  await passOn(second, third)
  assert.ok((await jobAfter(third, files('two'))).noEffect)
  assert.ok((await jobAfter(third, files('one', '2'))).noEffect)
})

test('a colleague gets them from a peer, whose idle core has derived the key', { skip }, async (t) => {
  const ada = await startNode(t, 'ada', { flags: ['--idle-preprocessing'] })
  const bob = await startNode(t, 'bob', { others: [ada] })
  await built(ada, files('one'))
  await eventually('the result has its marker and both manifests', 60_000, async () => {
    await flushNodes(ada)
    return (await resultsOf(ada)) >= 4
  })
  await flushNodes(ada)
  assert.ok((await jobAfter(bob, files('one', '2'))).noEffect)
})

test('a private result stays on its machine, where it is still found', { skip }, async (t) => {
  const ada = await startNode(t, 'ada')
  const bob = await startNode(t, 'bob', { others: [ada] })
  const { project } = await built(ada, files('one'), ['--no-remote'])
  assert.equal(await resultsOf(bob), 0)
  assert.equal((await jobAfter(bob, files('two'))).cache, null)
  project.write(files('three'))
  assert.equal((await project.compile(COMMAND, ['--no-remote'])).job.cache, 'local')
})

test('a private compile of a source does not keep its later keys from being shared', { skip }, async (t) => {
  const [first, second, archive] = [await startNode(t, 'first'), await startNode(t, 'second'), join(folder, 'later')]
  await built(first, { ...files('one'), 'a.c': 'int secret;\n' }, ['--no-remote'])
  await built(first, files('one'))
  await mustRun([HG, 'cache', 'export', archive], { env: first.env })
  await mustRun([HG, 'cache', 'import', archive], { env: second.env })
  assert.ok((await jobAfter(second, files('two'))).noEffect)
})

test('`hg why` and `hg stats` say that a change had no effect, and --verify checks it', { skip }, async (t) => {
  const node = await startNode(t, 'alone')
  const { project } = await built(node, files('one'))
  project.write(files('two'))
  const { ended } = await project.compile(COMMAND, ['--verify', '--verbose'])
  const hg = (...args: readonly string[]) => mustRun([HG, ...args], { env: node.env, cwd: project.cwd })
  assert.equal(ended.exitCode, 0)
  assert.match(await hg('why', 'a.c'), /^No effect: .*api\.h/m)
  assert.match(await hg('stats'), /^hits after a change without effect +1$/m)
})

test('a source that has failed on a peer and here goes to no peer again', { skip }, async (t) => {
  const client = await startNode(t, 'client', { flags: ['--slots', '0'] })
  const worker = await startNode(t, 'worker', { others: [client] })
  const { project, job } = await built(client, { 'a.c': 'int f(void) { return nothing; }\n' })
  assert.equal(job.reason, 'remote-failed')
  const again = await project.compile(COMMAND)
  assert.match(again.ended.stderr, /undeclared/)
  await flushNodes(worker)
  assert.deepEqual((await askNode(worker, 'stats', isStats)).byClient, { client: 1 })
  project.write({ 'a.c': 'int f(void) { return 0; }\n' })
  assert.equal((await project.compile(COMMAND)).job.peer, 'worker')
})
