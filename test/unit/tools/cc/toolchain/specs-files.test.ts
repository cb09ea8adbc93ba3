import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, beforeEach, test } from 'node:test'
import type { Sha256Hex } from '../../../../../src/base/data/digest.ts'
import { Queries } from '../../../../../src/toolchain/queries.ts'
import type { ToolchainId } from '../../../../../src/toolchain/toolchain.ts'
import type { ToolchainProcesses } from '../../../../../src/toolchain/toolchain-process.ts'
import { Drivers } from '../../../../../src/tools/cc/toolchain/drivers.ts'
import { withoutSpecsFiles } from '../../../../../src/tools/cc/toolchain/specs-files.ts'

const folder = mkdtempSync(join(tmpdir(), 'hg-specs-'))
after(() => rmSync(folder, { recursive: true }))

const ID = 'a'.repeat(64) as Sha256Hex as ToolchainId
const FILES = { read: () => Buffer.from('-Os --specs=nano.specs'), mayBeReplaced: () => true, exists: () => false }
const ROOT = '/opt/arm/sysroot'
/** The options that each specs file makes the driver pass to the compiler proper, by kind and position. */
const ADDS: Readonly<Record<string, { readonly first?: string; readonly amid?: string }>> = {
  'nosys.specs': {},
  'nano.specs': { first: '-isystem =/include/newlib-nano' },
  'odd.specs': { amid: '-ftls-model=local-exec' },
}

let asked = 0
beforeEach(() => {
  asked = 0
  for (const name of Object.keys(ADDS)) writeFileSync(join(folder, name), '*link:\n')
})

const processes: ToolchainProcesses = {
  ask: async ([, ...args]) => {
    asked += 1
    const answer = (stdout: string, stderr = '') => ({ exitCode: 0, stdout: `${stdout}\n`, stderr })
    if (args[0] === '-print-sysroot') return answer(ROOT)
    if (args.includes('-print-search-dirs')) return answer(`libraries: =${folder}/`)
    const names = args.flatMap((word) => /^-specs=(.*)/.exec(word)?.[1] ?? [])
    if (names.some((name) => !(name in ADDS))) return { ...answer(''), exitCode: 1 }
    const specs = names.flatMap((name) => ADDS[name] ?? [])
    const read = names.map((name) => `Reading specs from ${join(folder, name)}\n`).join('')
    const options = args.slice(1, args.lastIndexOf('-c')).filter((word) => !word.startsWith('-specs='))
    const compile = ['/lib/cc1', '-quiet', ...specs.map(({ first = '' }) => first), ...options]
    compile.push('-mthumb', ...specs.map(({ amid = '' }) => amid), '-mlittle-endian', '-o', `"/tmp/cc${asked}.s"`)
    return answer('', `${read}Target: arm\n ${compile.join(' ')}\n as -o /dev/null /tmp/cc${asked}.s\n`)
  },
}

function driver() {
  const clock = { now: () => 0, wallTime: () => Number.MAX_SAFE_INTEGER }
  const drivers = new Drivers({ clock, queries: new Queries({ clock, processes }) })
  const toolchain = { id: ID, driver: '/bin/gcc', target: 'arm-none-eabi' }
  return async (...args: readonly string[]) => {
    const call = { family: 'gcc', toolchain, compiler: '/bin/gcc', tool: 'gcc', cwd: '/ws' } as const
    return (await withoutSpecsFiles({ drivers, files: FILES }, { ...call, args, env: new Map() })).join(' ')
  }
}

test('link-only specs files are dropped, and others are replaced by the options that they add', async () => {
  const plain = driver()
  assert.equal(await plain('--specs=nosys.specs', '-O2', '-c', 'a.c'), '-O2 -c a.c')
  assert.equal(
    await plain('-O2', '-specs', 'nosys.specs', '--specs=nano.specs', '-c', 'a.c', '-isystem', 'own'),
    `-isystem ${ROOT}/include/newlib-nano -O2 -c a.c -isystem own`,
  )
})

test('a specs file that a response file names is replaced too', async () => {
  assert.equal(await driver()('@flags', '-c', 'a.c'), `-isystem ${ROOT}/include/newlib-nano -Os -c a.c`)
})

test('a specs file without equivalent options is left unchanged', async () => {
  const plain = driver()
  for (const line of [
    '--specs=odd.specs -c a.c',
    '--specs=none.specs -c a.c',
    '--specs=nosys.specs a.c',
    '--specs=nosys.specs a.o',
    '--specs=nosys.specs -fplugin=x -c a.c',
    '--specs',
  ])
    assert.equal(await plain(...line.split(' ')), line)
})

test('a driver is asked once for the same options, and again when the file has changed', async () => {
  const plain = driver()
  await plain('--specs=nano.specs', '-O2', '-c', 'a.c')
  const before = asked
  await plain('--specs=nano.specs', '-O2', '-c', 'b.c')
  assert.equal(asked, before)
  writeFileSync(join(folder, 'nano.specs'), '*link:\nother\n')
  await plain('--specs=nano.specs', '-O2', '-c', 'b.c')
  assert.equal(asked, 2 * before)
})
