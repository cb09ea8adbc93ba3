import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { test } from 'node:test'

const DIST = join(import.meta.dirname, '../../dist')

/** Runs a program of the package as a Node of that version would, as far as the program can tell. */
function under(version: string, program: string, ...words: readonly string[]) {
  const pretend = `Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '${version}' } })`
  const options = ['--import', `data:text/javascript,${encodeURIComponent(pretend)}`]
  const { status, stdout, stderr } = spawnSync(process.execPath, [...options, join(DIST, `${program}.js`), ...words], {
    encoding: 'utf8',
    env: { PATH: process.env['PATH'], HOME: '/nonexistent' },
  })
  return { status, stdout, stderr }
}

const line = (program: string, version: string) =>
  `${program}: needs Node 26 or newer; this is v${version}. The prebuilt packages include Node: see docs/usage.md\n`

for (const version of ['18.20.4', '24.21.0', '25.9.0']) {
  test(`hg under Node ${version} says so in one line and ends with 1`, () => {
    assert.deepEqual(under(version, 'hg', 'peers'), { status: 1, stdout: '', stderr: line('hg', version) })
  })
}

test('hgbuild under an old Node says so, and runs what it was told without the mesh', () => {
  const command = ['sh', '-c', 'echo "built $1"; exit 3', 'sh', '--no-fallback']
  const told = under('18.20.4', 'hgbuild', '--quiet', '--trace', 'a.json', ...command)
  assert.deepEqual(told, { status: 3, stdout: 'built --no-fallback\n', stderr: line('hgbuild', '18.20.4') })
})

test('hgbuild under an old Node fails where it must not run without the mesh', () => {
  const told = under('18.20.4', 'hgbuild', '--no-fallback', 'sh', '-c', 'echo built')
  assert.deepEqual(told, { status: 1, stdout: '', stderr: line('hgbuild', '18.20.4') })
})

test('Node 26 and later versions are accepted', () => {
  for (const version of ['26.0.0', '27.0.0']) {
    const { status, stderr } = under(version, 'hg', '--version')
    assert.deepEqual([status, stderr], [0, ''], version)
  }
})
