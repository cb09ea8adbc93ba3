import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { COMMANDS } from '../../src/cli/commands.ts'
import { findCommand, parseCall } from '../../src/cli/parse-command.ts'
import { resolveSettings } from '../../src/node/settings/settings.ts'
import { SETTINGS } from '../../src/node/settings/settings-table.ts'

const ROOT = join(import.meta.dirname, '../..')
const EXAMPLES = readdirSync(join(ROOT, 'examples/ci')).map((name) => `examples/ci/${name}`)
const read = (file: string) => readFileSync(join(ROOT, file), 'utf8')
const TEXT = [...EXAMPLES, 'docs/ci.md'].map(read).join('\n')

test('the `hg` commands of the CI examples exist, and take their flags and arguments', () => {
  const inShellForm = TEXT.replaceAll('", "', ' ')
  const calls = [...inShellForm.matchAll(/\bhg ([^\n`"|]+)/g)].map(([, words = '']) => words.trim().split(' '))
  assert.ok(calls.some((words) => words.join(' ') === 'node start'))
  for (const words of calls) {
    const found = findCommand(COMMANDS, words)
    assert.ok('command' in found, `hg ${words.join(' ')} is incomplete`)
    parseCall(found.command, found.rest)
  }
})

test('their variables are settings, with valid values', () => {
  const known = ['HG_HOME', ...Object.values(SETTINGS).map(({ variable }) => variable)]
  for (const [name] of TEXT.matchAll(/\bHG_[A-Z_]+/g)) assert.ok(known.includes(name), `${name} is not a setting`)
  const assignments = [...TEXT.matchAll(/\b(HG_[A-Z_]+)(?:=|: |, value: )"?([^\s"`]+)/g)]
  assert.ok(assignments.length > 0)
  for (const [, name = '', value = ''] of assignments) {
    const env = { [name]: value.replaceAll(/\$\w+/g, 'example') }
    resolveSettings({ flags: {}, env, file: undefined, machine: { hostname: 'runner', cores: 4 }, cwd: ROOT })
  }
})

test('jobs and workers dial the name and port of the headless service', () => {
  const manifest = read('examples/ci/kubernetes.yml')
  const [, name, namespace] = /kind: Service\s+metadata:\s+name: (\S+)\s+namespace: (\S+)/.exec(manifest) ?? []
  const port = SETTINGS.port.fallback({ hostname: 'runner', cores: 4 })
  assert.match(manifest, new RegExp(`containerPort: ${port}\\b`))
  const dialed = new Set(TEXT.match(/[\w.]+\.cluster\.local:\d+/g))
  assert.deepEqual(dialed, new Set([`${name}.${namespace}.svc.cluster.local:${port}`]))
})

test('the GitHub job has a state directory outside its home, which belongs to another user', () => {
  assert.match(read('examples/ci/github-actions.yml'), /^ +HG_HOME: \/var\//m)
})
