import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { parseHgbuild } from '../../../../src/cli/build/hgbuild-options.ts'
import { nodeSettings, settingsWarnings } from '../../../../src/cli/nodes/node-settings.ts'
import { readMeshKey } from '../../../../src/node/settings/mesh-key.ts'
import { SettingsError } from '../../../../src/node/settings/settings-error.ts'
import { SimRandom } from '../../../sim/random.ts'

const KEY = 'ab'.repeat(32)

function stateWith(t: TestContext, files: Readonly<Record<string, string | Uint8Array>>) {
  const home = mkdtempSync(join(tmpdir(), 'hg-edited-'))
  t.after(() => rmSync(home, { recursive: true }))
  for (const [name, content] of Object.entries(files)) writeFileSync(join(home, name), content)
  return {
    home,
    settings: (env: Record<string, string> = {}) => nodeSettings({}, { stateDirectory: home, env, cwd: home }),
  }
}

const ENCODINGS: Readonly<Record<string, (text: string) => Uint8Array>> = {
  'UTF-8': (text) => Buffer.from(text),
  'UTF-8 with a byte order mark': (text) => Buffer.from(`\ufeff${text}`),
  'UTF-16LE': (text) => Buffer.from(`\ufeff${text}`, 'utf16le'),
  'UTF-16BE': (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
}

for (const [name, encode] of Object.entries(ENCODINGS)) {
  test(`settings and key are read in ${name}, with CRLF`, async (t) => {
    const config = encode('slots = 3\r\nname = "büro"\r\n')
    const settings = await stateWith(t, { 'config.toml': config, 'mesh.key': encode(`${KEY} \r\n`) }).settings()
    assert.deepEqual([settings.slots, settings.name], [3, 'büro'])
    assert.equal(Buffer.from(await readMeshKey(settings.meshKey ?? '')).toString('hex'), KEY)
  })
}

test('an encoding that cannot be read is named; in a comment it does no harm', async (t) => {
  const read = (config: Uint8Array) => stateWith(t, { 'config.toml': config }).settings()
  const mixed = Buffer.concat([Buffer.from('slots = 3\n'), Buffer.from('port = 1\r\n', 'utf16le')])
  await assert.rejects(read(mixed), /config\.toml is not text in UTF-8, or in UTF-16 with a byte order mark/)
  await assert.rejects(read(Buffer.from('slots = 3', 'utf16le')), /with a byte order mark/)
  await assert.rejects(read(Buffer.from('slots = 3\r\n\u001a')), /config\.toml.* line 2/)
  await assert.rejects(read(Buffer.from('mesh-key = "büro.key"', 'latin1')), /line 1: mesh-key is not UTF-8/)
  assert.equal((await read(Buffer.from('# Büro\nslots = 3', 'latin1'))).slots, 3)
})

for (const name of [
  'mesh.key.txt',
  'MESH.KEY.TXT',
  'mesh.key.txt.txt',
  'mesh.key.rtf',
  'mesh.txt',
  'config.toml.txt',
  'mesh_key',
  'mesh.kye',
  '.mesh.key',
  'meshkey.txt',
  'config.tml',
]) {
  test(`${name} is refused by its name`, async (t) => {
    const { home, settings } = stateWith(t, { [name]: KEY })
    await assert.rejects(settings(), ({ message }: Error) => message.startsWith(`${join(home, name)} must be named`))
  })
}

test('a key that was moved away leaves the mesh open; a link that leads nowhere does not', async (t) => {
  const { home, settings } = stateWith(t, {
    'mesh.key.old': KEY,
    'mesh.key~': KEY,
    'mesh2.key': KEY,
    'config.yaml': '',
  })
  assert.equal((await settings()).meshKey, undefined)
  symlinkSync(join(home, 'unmounted'), join(home, 'mesh.key'), 'junction')
  assert.equal((await settings()).meshKey, join(home, 'mesh.key'))
  await assert.rejects(readMeshKey(join(home, 'mesh.key')), /mesh\.key is a broken link/)
})

for (const link of ['config.toml', 'settings']) {
  test(`a broken link as ${link} may hide a mesh key, and is refused`, async (t) => {
    const { home, settings } = stateWith(t, {})
    symlinkSync(join(home, 'unmounted'), join(home, 'dotfiles'), 'junction')
    symlinkSync(join(home, 'dotfiles', 'hybridgrid'), join(home, link), 'junction')
    await assert.rejects(settings(), /the settings cannot be read: .* is a broken link/)
  })
}

test('a misnamed file is pointed out beside the right one, and for a key named in a setting', async (t) => {
  const { home, settings } = stateWith(t, { 'config.toml': '', 'config.toml.txt': '', 'lab.key.txt': KEY })
  assert.match(settingsWarnings(await settings(), home)[0]?.problem ?? '', /config\.toml\.txt is ignored/)
  await assert.rejects(readMeshKey(join(home, 'lab.key')), /lab\.key\.txt must be named lab\.key/)
})

test('a cache size that is too small to be meant is used, with a warning', async (t) => {
  const { home, settings } = stateWith(t, {})
  const warnings = async (size: string) => settingsWarnings(await settings({ HG_CACHE_SIZE: size }), home)
  assert.match((await warnings('5'))[0]?.problem ?? '', /^cache-size is 5 bytes/)
  const [toolchains] = settingsWarnings(await settings({ HG_TOOLCHAIN_SIZE: '2' }), home)
  assert.match(toolchains?.problem ?? '', /^toolchain-size is 2 bytes/)
  for (const size of ['1', '2.5', '5000', '512000']) assert.equal((await warnings(size)).length, 1, size)
  for (const size of ['0', '5G', '1M', '5000000000']) assert.deepEqual(await warnings(size), [], size)
})

for (const [written, mended] of [
  ['mdns = off', 'mdns = "off"'],
  ['mdns = False # for now', 'mdns = "False"'],
  ['cache-size = 5G', 'cache-size = "5G"'],
  ['http-host=0.0.0.0', 'http-host = "0.0.0.0"'],
  ['name = “mac”', 'name = "mac"'],
  ['name = "mac', 'name = "mac"'],
  ['slots\u00a0= 4', 'slots = 4'],
  ['slots: 4', 'slots = 4'],
  ['peers = [pi:9000, "pc:9000"]', 'peers = ["pi:9000", "pc:9000"]'],
  ['mesh-key = ~/mesh.key', 'mesh-key = "~/mesh.key"'],
  [String.raw`mesh-key = "C:\Users\a\mesh.key"`, String.raw`mesh-key = 'C:\Users\a\mesh.key'`],
] as const) {
  test(`the hint for \`${written}\` is a line that works`, async (t) => {
    const read = (line: string) => stateWith(t, { 'config.toml': `port = 1\n${line}\nahead = "off"\n` }).settings()
    await assert.rejects(read(written), { hint: `write it as ${mended}` })
    await read(mended)
  })
}

test('a name with a decomposed accent is the same name', async (t) => {
  assert.equal((await stateWith(t, { 'config.toml': 'name = "bu\u0308ro"' }).settings()).name, 'büro')
})

test('a Windows path whose backslashes TOML took for escapes is refused', async (t) => {
  const { settings } = stateWith(t, { 'config.toml': String.raw`mesh-key = "C:\temp\new.key"` })
  await assert.rejects(settings(), { hint: /single quotes/ })
})

test('~ at the start of a path is the home directory', async (t) => {
  const { home, settings } = stateWith(t, { 'config.toml': 'mesh-key = "~/a.key"' })
  assert.equal((await settings()).meshKey, join(homedir(), 'a.key'))
  assert.equal((await settings({ HG_MESH_KEY: '~b.key' })).meshKey, join(home, '~b.key'))
  const call = parseHgbuild(['--trace=~/t.json', 'make'], home)
  assert.equal(call.kind === 'run' && call.variables.HG_TRACE, join(homedir(), 't.json'))
})

test('a settings file with any bytes changed is read or refused with a message', async (t) => {
  const { home, settings } = stateWith(t, {})
  const encoders = Object.values(ENCODINGS)
  for (let seed = 1; seed <= 100; seed++) {
    const random = new SimRandom(seed)
    const below = (count: number) => Math.floor(random.float() * count)
    const bytes = encoders[below(encoders.length)]?.('name = "a"\r\npeers = ["b:1"]\r\n') ?? new Uint8Array()
    for (let changes = 0; changes < 2; changes++) bytes[below(bytes.length)] = below(256)
    writeFileSync(join(home, 'config.toml'), bytes)
    await settings().catch((error: unknown) => assert.ok(error instanceof SettingsError, `seed ${seed}: ${error}`))
  }
})
