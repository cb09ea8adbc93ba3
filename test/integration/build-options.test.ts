import assert from 'node:assert/strict'
import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { runCommand } from '../lab/command.ts'
import { BuildFolder } from './build-folder.ts'

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')

test('--compile-commands keeps the entries of sources that an incremental build did not compile', async (t) => {
  const project = new BuildFolder(t, {
    'a.c': 'int a;\n',
    'b.c': 'int b;\n',
    Makefile: 'all: $(patsubst %.c,%.o,$(wildcard *.c))\n',
    'commands.json': 'no JSON',
  })
  const build = async (...args: readonly string[]) => {
    await project.hgbuild('--compile-commands', 'commands.json', 'make', ...args)
    const entries: { file: string; arguments: string[] }[] = JSON.parse(project.read('commands.json'))
    return entries.map((entry) => `${entry.file}${entry.arguments.includes('-O1') ? ' -O1' : ''}`).sort()
  }
  assert.deepEqual(await build(), ['a.c', 'b.c'])
  rmSync(join(project.path, 'a.o'))
  assert.deepEqual(await build('CFLAGS=-O1'), ['a.c -O1', 'b.c'])
  rmSync(join(project.path, 'b.c'))
  assert.deepEqual(await build(), ['a.c -O1'])
})

test('--compile-commands has one entry per source and output, and replaces entries that name no output', async (t) => {
  const project = new BuildFolder(t, { 'a.c': 'int a;\n' })
  project.write('commands.json', JSON.stringify([{ directory: project.path, file: 'a.c', arguments: ['cc', 'old'] }]))
  const build = async (script: string) => {
    await project.hgbuild('--compile-commands', 'commands.json', 'sh', '-c', script)
    const entries: { output: string; arguments: string[] }[] = JSON.parse(project.read('commands.json'))
    return entries.map((entry) => `${entry.output} ${entry.arguments[1]}`).sort()
  }
  assert.deepEqual(await build('gcc -O1 -c a.c; gcc -O1 -c a.c -oa.lo'), ['a.lo -O1', 'a.o -O1'])
  assert.deepEqual(await build('gcc -O2 -c a.c -o ./a.lo'), ['./a.lo -O2', 'a.o -O1'])
  assert.deepEqual(await build('rm a.lo; gcc -O3 -c a.c -o a.o'), ['a.o -O3'])
})

test('--no-remote refuses a --target that only a peer could build, before any node is asked', async (t) => {
  const project = new BuildFolder(t, { 'a.c': 'int main(void) { return 0; }\n' })
  for (const command of [['gcc', 'a.c'], ['make']]) {
    const words = [HGBUILD, '--no-remote', '--target=loong64', ...command]
    const { exitCode, stderr } = await runCommand(words, { cwd: project.path, env: project.env })
    assert.equal(exitCode, 1)
    assert.match(stderr, /loong64, and --no-remote rules out peers/)
  }
  assert.equal(existsSync(join(project.path, 'state/home/agent.sock')), false)
})
