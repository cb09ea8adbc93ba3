import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { devNull, tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { test } from 'node:test'
import { DESTINATION_VARIABLES, RESTORED_VARIABLE } from '../../../../src/base/launcher/build-variables.ts'
import { silentLog } from '../../../../src/base/log.ts'
import { momentOf } from '../../../../src/cache/cacheable.ts'
import { chooseStorage } from '../../../../src/cache/remote/storage-choice.ts'
import { Storages } from '../../../../src/cache/remote/storages.ts'
import { callOf } from '../../../../src/execution/calls/call.ts'
import type { LauncherHello } from '../../../../src/execution/calls/launcher-connection.ts'
import { BuildDestinations } from '../../../../src/execution/privacy/destinations.ts'
import { namedDestinations, withinBuild } from '../../../../src/execution/privacy/named-destinations.ts'
import { SimClock } from '../../../sim/clock.ts'
import { MemoryStore } from '../../cache/memory-store.ts'
import { NEVER, PLAIN_BUCKET, Runner } from '../../cache/remote/runner.ts'

const SERVER = { AWS_ENDPOINT_URL: 'http://127.0.0.1:1' }
const BUCKET = { url: 's3://owners', mode: 'read-write' } as const
const OWNERS = {
  ...BUCKET,
  credentialsFile: devNull,
  env: { ...SERVER, AWS_ACCESS_KEY_ID: 'owner', AWS_SESSION_TOKEN: 'old' },
} as const

for (const [what, variables, expected] of [
  ['nothing', {}, OWNERS],
  ['only a profile for other work', { AWS_PROFILE: 'deploy' }, OWNERS],
  ['only credentials', { AWS_ACCESS_KEY_ID: 'job' }, { ...OWNERS, env: { ...SERVER, AWS_ACCESS_KEY_ID: 'job' } }],
  ['the same bucket', { HG_CACHE_REMOTE: OWNERS.url }, OWNERS],
  [
    'that bucket with a profile',
    { HG_CACHE_REMOTE: OWNERS.url, AWS_PROFILE: 'job' },
    { ...BUCKET, env: { AWS_PROFILE: 'job' } },
  ],
  ['another bucket', { HG_CACHE_REMOTE: 's3://job' }, { ...BUCKET, url: 's3://job', env: {} }],
  ['an invalid bucket', { HG_CACHE_REMOTE: 'job' }, undefined],
] as const) {
  test(`the storage of a build that names ${what}`, () => {
    assert.deepEqual(chooseStorage(namedDestinations(variables, '/').storage, OWNERS), expected)
  })
}

test('a call has its own storage only if it changes an AWS variable, and keeps inherited paths', () => {
  const outer = { HG_CACHE_REMOTE: 's3://job', AWS_ACCESS_KEY_ID: 'outer', AWS_CA_BUNDLE: '../ca.pem' }
  const build = namedDestinations(outer, '/job/top')
  const envOf = (changes: object) =>
    withinBuild(build, new Map(Object.entries({ ...outer, ...changes })), '/job/top/sub').storage.env
  for (const changes of [{}, { HOME: '/nonexistent' }, { AWS_ACCESS_KEY_ID: '' }])
    assert.equal(envOf(changes), build.storage.env)
  assert.deepEqual(envOf({ AWS_ACCESS_KEY_ID: 'inner' }), {
    AWS_ACCESS_KEY_ID: 'inner',
    AWS_CA_BUNDLE: resolve('/job/ca.pem'),
  })
})

test('a call whose home has AWS files of its own does not use those of its build', (t) => {
  const HOME = mkdtempSync(join(tmpdir(), 'hg-home-'))
  t.after(() => rmSync(HOME, { recursive: true }))
  mkdirSync(join(HOME, '.aws'))
  const outer = { HG_CACHE_REMOTE: 's3://job', HOME: '/outer' }
  const { storage } = withinBuild(namedDestinations(outer, '/job'), new Map(Object.entries({ ...outer, HOME })), '/job')
  assert.deepEqual(storage.env, { HOME })
})

function node(keyFile: string) {
  const clock = new SimClock()
  const bucket = { get: async () => undefined, put: async () => undefined, ...PLAIN_BUCKET }
  const connect = () => new Runner(clock, async () => bucket, 'self').remote
  const file = new MemoryStore().stateFile('unsent')
  const storages = new Storages(
    { clock, log: silentLog, file, connect, isMarked: () => false },
    { meshKeyDigest: keyFile },
  )
  const meshKey = { file: namedDestinations({ HG_MESH_KEY: keyFile }, '/').meshKey?.file ?? '', digest: keyFile }
  const destinations = new BuildDestinations(
    { clock, storages },
    { meshKey, ownersKeyFile: () => undefined, ownersStorage: OWNERS },
  )
  const call = (env: readonly string[]) => callOf({ cwd: '/job/sub', env } as LauncherHello, momentOf(clock))
  const ahead = (env: readonly string[]) => destinations.ofCall({ ...call(env), guess: { cancelled: NEVER } })
  return { clock, storages, destinations, call, ahead }
}

test('samples and compiles ahead keep the destinations of a build that has ended', () => {
  const { destinations, call, ahead } = node('/job/absent.key')
  const named = namedDestinations({ HG_MESH_KEY: 'absent.key', HG_CACHE_REMOTE: 's3://job' }, '/job')
  destinations.buildBegins('job', '/job', named)
  destinations.storageOf(named)?.prepare()
  destinations.buildEnded('job')
  const sample = destinations.ofCall(call(['HG_BUILD=job', 'HG_MESH_KEY=absent.key']))
  assert.ok(sample !== 'other-mesh')
  assert.equal(sample.storage, destinations.storageOf(named))
  assert.deepEqual(ahead(sample.variables), sample)
  assert.equal(node('/other.key').ahead(sample.variables), 'other-mesh')
  assert.partialDeepStrictEqual(node('/job/absent.key').ahead(sample.variables), { storage: undefined })
})

test('every variable that names a destination is restored in a cleared environment, or cannot be', () => {
  const read = new Set<string>()
  namedDestinations(new Proxy({}, { get: (_, name) => void read.add(String(name)) }), '/job')
  const restored: readonly string[] = Object.values(DESTINATION_VARIABLES)
  // The first matters only when a node starts. The next test covers the second.
  const others = [...read].filter((name) => name.startsWith('HG_') && !restored.includes(name))
  assert.deepEqual(others, ['HG_PEERS', 'HG_CACHE_REMOTE'])
})

test('a call with a cleared environment has its build’s storage, or none if the node does not know that build', () => {
  const { destinations, call } = node('/absent.key')
  const named = namedDestinations({ HG_CACHE_REMOTE: 's3://job' }, '/job')
  destinations.buildBegins('known', '/job', named)
  const storageOf = (build: string) => {
    const allowed = destinations.ofCall(call([`HG_BUILD=${build}`, `${RESTORED_VARIABLE}=1`]))
    return allowed === 'other-mesh' ? allowed : allowed.storage
  }
  assert.equal(storageOf('known'), destinations.storageOf(named))
  assert.equal(storageOf('earlier'), undefined)
})

test('a new connection closes those that are unused, and they open again on demand', async () => {
  const { clock, storages } = node('/absent.key')
  const urls = () => storages.connections().map(({ storage }) => storage.settings.url)
  const first = storages.of({ ...OWNERS, files: {} })
  first.prepare()
  await clock.run(3_600_000)
  storages.of({ ...OWNERS, url: 's3://job', files: {} }).prepare()
  assert.deepEqual(urls(), ['s3://job'])
  first.prepare()
  assert.deepEqual(urls(), ['s3://owners', 's3://job'])
})
