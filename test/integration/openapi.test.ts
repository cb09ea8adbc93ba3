import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { Ajv2020 } from 'ajv/dist/2020.js'
import { mustRun } from '../lab/command.ts'
import { flushNodes } from '../lab/nodes.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from './loopback-node.ts'

const BIN = join(import.meta.dirname, '../../bin')

test('the responses of a node fit its OpenAPI description, and have no other fields', async (t) => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'hg-openapi-')))
  const nodes: LoopbackNode[] = []
  t.after(async () => {
    await stopLoopbackNodes(nodes)
    rmSync(cwd, { recursive: true, force: true, maxRetries: 3 })
  })
  nodes.push(await startLoopbackNode(cwd, 'worker', { others: [], flags: ['--slots', '2'] }))
  const client = await startLoopbackNode(cwd, 'client', { others: [...nodes], flags: ['--slots', '0'] })
  nodes.push(client)
  writeFileSync(join(cwd, 'a.c'), 'int main(void) { return 0; }\n')
  writeFileSync(join(cwd, 'b.c'), 'int broken(\n')
  for (const script of ['cc -c a.c', 'cc -c a.c && cc a.o && cc -O1 -c a.c && ! cc -c b.c']) {
    await mustRun([join(BIN, 'hgbuild'), 'sh', '-c', script], { cwd, env: client.env })
    await flushNodes(...nodes)
  }

  const request = (path: string) => fetch(`http://127.0.0.1:${client.status.httpPort}${path}`)
  const description = JSON.parse(await (await request('/openapi.json')).text())
  const { schemas } = description.components
  const ajv = new Ajv2020()
  const unchecked = new Set(Object.keys(description.paths))
  const check = async (route: string, path = route, status = 200) => {
    const response = await request(path)
    assert.equal(response.status, status, path)
    const type = response.headers.get('content-type')?.split(';')[0] ?? ''
    const { schema } = description.paths[route].get.responses[status === 200 ? 200 : 'default'].content[type]
    const isStream = type === 'text/event-stream'
    const text = isStream ? await firstEvent(response) : await response.text()
    const body = isStream || type === 'application/json' ? JSON.parse(text) : text
    const fits = ajv.compile(closed(isStream ? schemas.Event : schema, schemas))
    assert.equal(Boolean(fits(body)), true, `${path}: ${JSON.stringify(fits.errors)}`)
    assert.equal(fits([{}]) || fits({}) || fits(null), false, `the schema of ${route} is too wide`)
    unchecked.delete(route)
    return body
  }

  for (const route of ['/', '/healthz', '/status', '/workers', '/headers', '/events', '/metrics', '/openapi.json'])
    await check(route)
  const jobs: readonly { id: number; peer: string | null; cache: string | null }[] = await check('/jobs')
  assert.deepEqual(
    jobs.map(({ peer, cache }) => peer ?? cache),
    ['worker', 'local', null, 'worker', null],
  )
  for (const { id } of jobs) await check('/jobs/{node}/{id}', `/jobs/${client.status.id}/${id}`)
  for (const { id } of await check('/builds')) await check('/builds/{id}', `/builds/${id}`)
  assert.deepEqual([...unchecked], [])
  await check('/jobs', '/jobs?last=0', 400)
  await check('/builds/{id}', '/builds/unknown', 404)
})

/** A schema with its references resolved, in which objects may have only the fields that are described. */
function closed(schema: object, named: Readonly<Record<string, object>>): object {
  return JSON.parse(JSON.stringify(schema), (_key, part) => {
    if (part?.$ref)
      return closed(named[part.$ref.replace('#/components/schemas/', '')] ?? assert.fail(part.$ref), named)
    for (const member of part?.allOf ?? []) delete member.unevaluatedProperties
    const hasFields = part?.allOf || Object.keys(part?.properties ?? {}).length > 0
    return hasFields ? { ...part, type: 'object', unevaluatedProperties: false } : part
  })
}

async function firstEvent({ body }: Response): Promise<string> {
  assert.ok(body)
  const reader = body.pipeThrough(new TextDecoderStream()).getReader()
  let received = ''
  while (!received.includes('\n\n')) received += (await reader.read()).value ?? assert.fail('the stream has ended')
  await reader.cancel()
  return received.slice('data: '.length, received.indexOf('\n\n'))
}
