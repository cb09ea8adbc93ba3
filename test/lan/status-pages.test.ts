import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { fields, list, nullable, type Shape, text } from '../../src/base/data/shape.ts'
import { describeResult } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import type { Host } from '../lab/host.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { launchNode, meshComplete, workersSeenBy } from '../lab/mesh.ts'
import { flushNodes } from '../lab/nodes.ts'
import { labMissing, programsMissing } from '../lab/support.ts'

const START_MAX_MS = 20_000
/** A lost coordinator is replaced within so long. */
const ELECTED_MS = 10_000
const FILES = 6

const isNamed = fields({ name: text })
const isBuild = fields({ id: text, node: text, command: text })
const isJob = fields({ node: text, subject: text, peer: nullable(text) })

suite('the status pages of three machines', { skip: labMissing() || programsMissing('curl') }, () => {
  let lab: Lab
  before(async () => {
    lab = createLab({ hosts: 3 })
    const [chief, ...others] = lab.hosts
    assert.ok(chief)
    launchNode(chief, '--coordinator-role')
    for (const host of others) launchNode(host)
    await meshComplete(lab.hosts, START_MAX_MS)
    const [builder] = others
    assert.ok(builder)
    for (let index = 0; index < FILES; index++) {
      writeFileSync(join(builder.folder, `part${index}.c`), `int part${index};\n`)
    }
    writeFileSync(join(builder.folder, 'Makefile'), 'all: $(patsubst %.c,%.o,$(wildcard *.c))\n')
    const built = await builder.run(['hgbuild', 'make', '-j3'])
    assert.equal(built.exitCode, 0, describeResult(built))
    await flushNodes(builder.home)
  })
  after(() => lab.destroy())

  test('say the same, whichever is asked', async () => {
    await eventually('the first is coordinator for all', ELECTED_MS, async () => {
      const chiefs = await Promise.all(lab.hosts.map(chiefSeenBy))
      return chiefs.every((name) => name === 'h1')
    })
    const [first, ...others] = await Promise.all(lab.hosts.map(pagesOf))
    assert.ok(first)
    assert.deepEqual(first.workers, ['h1', 'h2', 'h3'])
    assert.equal(first.jobs.length, FILES)
    for (const pages of others) assert.deepEqual(pages, first)
  })

  test('go on while the coordinator is gone and another is elected', async () => {
    const [chief, ...others] = lab.hosts
    const before = await Promise.all(others.map(pagesOf))
    chief?.powerOff()
    const elected = async () => {
      const [one, other] = await Promise.all(others.map(chiefSeenBy))
      return one !== undefined && one !== 'h1' && one === other
    }
    // Whatever is asked meanwhile is answered, and each build is known to both.
    await eventually('another is coordinator', ELECTED_MS, async () => {
      const meanwhile = await Promise.all(others.map(pagesOf))
      for (const [index, { page, builds, build, jobs }] of meanwhile.entries()) {
        const { page: same, builds: known, build: its, jobs: ended } = before[index] ?? {}
        assert.deepEqual([page, builds, build, jobs], [same, known, its, ended])
      }
      return elected()
    })
    const [one, other] = await Promise.all(others.map(pagesOf))
    assert.deepEqual(one?.workers, ['h2', 'h3'])
    assert.deepEqual(one, other)
  })
})

async function chiefSeenBy(host: Host): Promise<string | undefined> {
  return (await workersSeenBy(host)).find(({ coordinator }) => coordinator)?.name
}

/** All that a node serves of the mesh, but for what changes while one looks. */
async function pagesOf(host: Host) {
  const builds = await json(host, '/builds', list(isBuild, 10))
  const [last] = builds
  const calls = fields({ name: text, build: isBuildName, jobs: list(fields({ subject: text }), 100) })
  const build = await json(host, `/builds/${last?.id}`, calls)
  const jobs = await json(host, '/jobs', list(isJob, 100))
  return {
    page: await curl(host, '/'),
    workers: (await json(host, '/workers', list(isNamed, 10))).map(({ name }) => name).sort(),
    builds: builds.map(({ id, node, command }) => `${id} ${node} ${command}`),
    build: `${build.name} ${build.build.command} ${build.jobs.length}`,
    jobs: jobs.map(({ node, subject, peer }) => `${node} ${subject} ${peer}`),
  }
}

const isBuildName = fields({ command: text })

async function json<T>(host: Host, path: string, shape: Shape<T>): Promise<T> {
  const value: unknown = JSON.parse(await curl(host, path))
  assert.ok(shape(value), `${host.name} answers ${path} with something else`)
  return value
}

async function curl(host: Host, path: string): Promise<string> {
  const result = await host.run(['curl', '-sS', '--fail', '--max-time', '5', `http://127.0.0.1:8080${path}`])
  assert.equal(result.exitCode, 0, describeResult(result))
  return result.stdout
}
