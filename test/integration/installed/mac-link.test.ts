import assert from 'node:assert/strict'
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readlinkSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import description from '../../../package.json' with { type: 'json' }
import { mustRun } from '../../lab/command.ts'

const ROOT = join(import.meta.dirname, '../../..')

test('on macOS, npm’s `hgbuild` is the launcher itself, and npm can still replace and remove it', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'hg-mac-link-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const cwd = join(folder, 'checkout')
  mkdirSync(cwd)
  for (const path of ['bin', 'dist/launcher']) cpSync(join(ROOT, path), join(cwd, path), { recursive: true })
  const { name, version, type, bin, scripts } = description
  const own = { name, version, type, bin, scripts: { postinstall: scripts.postinstall } }
  writeFileSync(join(cwd, 'package.json'), JSON.stringify(own))
  writeFileSync(join(folder, 'mac.cjs'), "Object.defineProperty(process, 'platform', { value: 'darwin' })\n")
  const env = { PATH: process.env.PATH ?? '', HOME: folder, NODE_OPTIONS: `--require "${folder}/mac.cjs"` }
  const npm = (...args: string[]) => mustRun(['npm', ...args, '-g', '--offline', '--prefix', folder], { cwd, env })
  for (const round of ['first', 'second']) {
    await npm('install', '.')
    assert.equal(readlinkSync(join(folder, 'bin/hgbuild')), '../lib/node_modules/hybridgrid/dist/launcher', round)
  }
  await npm('uninstall', name)
  assert.deepEqual(readdirSync(join(folder, 'bin')), [])
})
