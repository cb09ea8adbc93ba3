import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { missingPrograms } from '../setup/install-packages.ts'
import { releasedMissing } from './versions/released-program.ts'

// Biome checks TypeScript and JavaScript. These tests check the other languages.

const ROOT = join(import.meta.dirname, '../..')
/** The files of this commit are older than the checks, and exempt from them. */
const BASELINE = 'd9ea2a40'
const SHELL_SCRIPT = /^#!.*\b(?:ba)?sh\b/

function newFiles(): readonly string[] {
  const list = (...args: string[]) =>
    execFileSync('git', args, { cwd: ROOT, encoding: 'utf8' }).split('\0').slice(0, -1)
  const old = new Set(list('ls-tree', '-rz', '--name-only', BASELINE))
  const all = list('ls-files', '-z', '--cached', '--others', '--exclude-standard')
  return all.filter((file) => !old.has(file) && existsSync(join(ROOT, file)))
}

function findings(command: readonly [string, ...string[]], file: string, input?: string): string {
  const [program, ...args] = command
  const { status, stdout, stderr } = spawnSync(program, [...args, file], { cwd: ROOT, encoding: 'utf8', input })
  return status === 0 ? '' : `${file}:\n${stdout}${stderr}`
}

function missing(program: string): string | false {
  return (
    releasedMissing(BASELINE) || (missingPrograms({ [program]: program }).length > 0 && `${program} is not installed`)
  )
}

test('new shell scripts pass ShellCheck', { skip: missing('shellcheck') }, () => {
  const isScript = (file: string) => file.endsWith('.sh') || SHELL_SCRIPT.test(readFileSync(join(ROOT, file), 'utf8'))
  const command = ['shellcheck', '--external-sources'] as const
  assert.match(findings(command, '-', '#!/bin/sh\nrm $1\n'), /SC2086/)
  assert.equal(
    newFiles()
      .filter(isScript)
      .map((file) => findings(command, file))
      .join(''),
    '',
  )
})

test('new C files are formatted', { skip: missing('clang-format-19') }, () => {
  const command = ['clang-format-19', '--dry-run', '-Werror'] as const
  assert.match(findings(command, '-', 'int  x ;\n'), /should be clang-formatted/)
  const files = newFiles().filter((file) => /\.[ch]$/.test(file))
  assert.equal(files.map((file) => findings(command, file)).join(''), '')
})
