import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import type { InputTree } from '../../../../../src/action/input-tree.ts'
import { sha256 } from '../../../../../src/base/data/digest.ts'
import { NO_PATHS } from '../../../../../src/cache/inputs/input-check.ts'
import type { Toolchain, ToolchainId } from '../../../../../src/toolchain/toolchain.ts'
import { actionOf, TreePacker } from '../../../../../src/tools/cc/plans/tree-packer.ts'
import type { BuiltTree } from '../../../../../src/tools/cc/trees/tree-builder.ts'
import { SimClock } from '../../../../sim/clock.ts'
import { compileOf } from '../trees/tree-rig.ts'

test('a tree calls a compiler by the name it was called by, as long as that leads to it', async (t) => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-names-')))
  t.after(() => rmSync(folder, { recursive: true, force: true }))
  const [driver, other, called] = ['driver', 'other', 'called'].map((name) => join(folder, name))
  assert.ok(driver !== undefined && other !== undefined && called !== undefined)
  for (const program of [driver, other]) writeFileSync(program, 'a program', { mode: 0o755 })
  symlinkSync(driver, called)

  const clock = new SimClock()
  const names: string[] = []
  const trees = {
    build: (_: unknown, { compiler }: { readonly compiler: string }) => {
      names.push(compiler)
      return { kind: 'unfit', why: 'modules' } as const
    },
  }
  const way = new TreePacker({ clock, trees, takesTrees: () => true, precompiled: UNMARKED })
  const toolchain: Toolchain = { id: sha256('gcc') as ToolchainId, family: 'gcc', version: '12', target: 'x', driver }
  const invocation = compileOf(['-c', 'a.c'], folder)
  const pack = () =>
    way.pack({ hello: { compiler: called, cwd: folder }, invocation, toolchain, env: new Map(), shippedEnv: [] })

  await pack()
  symlinkSync(other, `${called}.new`)
  renameSync(`${called}.new`, called)
  await pack()
  assert.deepEqual(names, [called, driver])
})

const UNMARKED = {
  marked: (tree: InputTree) => tree,
  sourceOf: async () => undefined,
  markedInTime: async (tree: InputTree) => tree,
}

const CLOCKS = { usesDate: false, usesTime: false, usesTimestamp: false }
const NOON = Date.UTC(2031, 4, 6, 12, 34, 56)

/** What is packed of a source that may tell `clocks`, at a moment, on a node that has TZ or not. */
async function packed(
  clocks: Partial<typeof CLOCKS>,
  {
    env = {},
    version = 'gcc 12.2.0',
    target = 'x86_64-linux-gnu',
    hello = { utcOffsetSeconds: OFFSET_SECONDS },
    at = NOON,
  }: {
    readonly env?: Readonly<Record<string, string>>
    readonly version?: string
    readonly target?: string
    readonly hello?: { readonly utcOffsetSeconds?: number }
    readonly at?: number
  } = {},
) {
  const tree = { files: [], links: [], folders: [], absent: [] }
  const naming = { namesFiles: false, marksSystem: false }
  const uses = { ...CLOCKS, ...clocks, ...naming }
  const built: BuiltTree = {
    kind: 'tree',
    tree,
    bytes: () => undefined,
    inputs: () => NO_PATHS,
    pathStates: () => [],
    ...uses,
  }
  const clock = { ...new SimClock(), wallTime: () => at, now: () => 0, sleep: async () => {} }
  const way = new TreePacker({
    clock,
    trees: { build: () => built },
    takesTrees: () => true,
    precompiled: UNMARKED,
  })
  const [family = ''] = version.split(' ')
  const packed = await way.pack({
    hello: { compiler: '/usr/bin/cc', cwd: '/ws', ...hello },
    invocation: compileOf(['-c', 'a.c'], '/ws'),
    toolchain: {
      id: sha256('cc') as ToolchainId,
      family: family === 'clang' ? 'clang' : 'gcc',
      version,
      target,
      driver: '/usr/bin/cc',
    },
    env: new Map(Object.entries(env)),
    shippedEnv: [
      'LANG=C',
      ...Object.entries(env).flatMap(([name, value]) => (name === 'TZ' ? [] : `${name}=${value}`)),
    ],
  })
  assert.ok(packed !== undefined)
  const epoch = packed.request.env.find((variable) => variable.startsWith('SOURCE_DATE_EPOCH='))
  const told = epoch === undefined ? undefined : new Date(1000 * Number(epoch.split('=')[1])).toISOString()
  const { distributable } = packed
  return { told, distributable, kept: actionOf(packed, { now: 0, wallTime: at }) !== undefined }
}

const OFFSET_SECONDS = -9 * 3_600

/** The launcher's date and time, as if it were Greenwich's. */
function hereAt(at: number): string {
  return new Date(at + 1_000 * OFFSET_SECONDS).toISOString()
}

test('a peer is told the time of here, and the date alone all day long', async () => {
  assert.deepEqual(await packed({ usesTime: true }), { told: hereAt(NOON), distributable: true, kept: false })
  const midnight = `${hereAt(NOON).slice(0, 10)}T00:00:00.000Z`
  assert.deepEqual(await packed({ usesDate: true }), { told: midnight, distributable: true, kept: true })
  assert.deepEqual(await packed({ usesDate: true }, { at: NOON + 3_600_000 }), {
    told: midnight,
    distributable: true,
    kept: true,
  })
})

test('nothing is told to who does not ask, or has been told', async () => {
  assert.deepEqual(await packed({}), { told: undefined, distributable: true, kept: true })
  const given = { env: { SOURCE_DATE_EPOCH: '1', TZ: 'UTC-9' } }
  const told = '1970-01-01T00:00:01.000Z'
  assert.deepEqual(await packed({ usesDate: true }, given), { told, distributable: true, kept: true })
  assert.deepEqual(await packed({ usesTime: true }, given), { told, distributable: true, kept: true })
})

test('SOURCE_DATE_EPOCH is not sent if nothing uses the time', async () => {
  const given = { env: { SOURCE_DATE_EPOCH: '1' } }
  assert.equal((await packed({}, given)).told, undefined)
  const mingw = await packed({}, { ...given, target: 'x86_64-w64-mingw32' })
  assert.notEqual(mingw.told, undefined, 'its assembler may stamp objects')
})

test('a clang that ignores SOURCE_DATE_EPOCH is not cached if the source uses the time', async () => {
  const given = { env: { SOURCE_DATE_EPOCH: '1' }, version: 'clang 14.0.6' }
  const { kept, distributable } = await packed({ usesTime: true }, given)
  assert.deepEqual([kept, distributable], [false, false])
})

for (const [why, clocks, init] of [
  ['clang minds no epoch', { usesTime: true }, { version: 'clang 14.0.6' }],
  ['gcc before 7 minds none', { usesTime: true }, { version: 'gcc 6.3.0' }],
  ['the age of a file is this machine’s', { usesTimestamp: true }, {}],
  ['the launcher does not tell its time zone', { usesDate: true }, { hello: {} }],
  ['TZ names a summer time without a rule', { usesDate: true }, { env: { TZ: 'EST5EDT' } }],
  ['TZ names a zone in TZDIR', { usesDate: true }, { env: { TZ: 'Asia/Tokyo', TZDIR: '/etc/zoneinfo' } }],
] as const) {
  test(`what tells the time stays here, and is not kept, when ${why}`, async () => {
    assert.deepEqual(await packed(clocks, init), { told: undefined, distributable: false, kept: false })
  })
}

test('a call in a time zone of its own is like any other', async () => {
  const { distributable, kept } = await packed({ usesDate: true }, { env: { TZ: 'UTC-9' } })
  assert.deepEqual([distributable, kept], [true, true])
})
