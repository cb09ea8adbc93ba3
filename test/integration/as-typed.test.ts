import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { runCommand } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { machineEnvironment } from './oracle/oracle-mesh.ts'

// A build runs once and as typed, whether Node.js starts it or, as a known build, the launcher.

const BIN = join(import.meta.dirname, '../../bin')
const HGBUILD = [join(BIN, 'hgbuild'), '--quiet']
const SLOTS = availableParallelism() + 3
const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'hg-as-typed-')))
const node = { HG_HOME: join(scratch, 'home'), HG_MDNS: 'off', HG_PORT: '0', HG_HTTP_PORT: '0', HG_SLOTS: `${SLOTS}` }
bringKnownCompilers(node.HG_HOME)
after(async () => {
  await runCommand([join(BIN, 'hg'), 'node', 'stop'], { env: { ...machineEnvironment(), ...node } })
  rmSync(scratch, { recursive: true, force: true, maxRetries: 3 })
})

interface Project {
  readonly command: string
  readonly files: Readonly<Record<string, string>>
  readonly env?: Readonly<Record<string, string>>
  /** Whether each fresh copy has the same path. */
  readonly isInOneFolder?: boolean
}

/** Wraps a build tool, and records its arguments and the program that started it. */
function recorder(tool: string): string {
  return `#!/bin/sh
echo "$@" >> arguments
readlink /proc/$PPID/exe > ../starter
echo answer | ${tool} "$@"
`
}

let projects = 0
let copies = 0

/** Returns a function that builds a fresh copy of the project, and resolves to all that can be seen of that build. */
function builderOf({ command, files, env: own, isInOneFolder }: Project) {
  const [tool = '', ...args] = command.split(' ')
  const root = mkdtempSync(join(scratch, 'project-'))
  writeFileSync(join(root, tool), recorder(tool), { mode: 0o755 })
  projects += 1
  const env = { ...machineEnvironment(), ...node, ...own, PROJECT: `${projects}` }
  return async (prefix: readonly string[]) => {
    const cwd = join(root, isInOneFolder ? 'copy' : `copy-${copies++}`)
    rmSync(cwd, { recursive: true, force: true })
    mkdirSync(cwd)
    for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text)
    const { exitCode, stdout, stderr } = await runCommand([...prefix, join(root, tool), ...args], { cwd, env })
    const left = readdirSync(cwd, { withFileTypes: true })
      .filter(({ name }) => !name.startsWith('.ninja'))
      .map((entry) => [entry.name, entry.isFile() ? readFileSync(join(cwd, entry.name), 'utf8') : 'a directory'])
    const isKnown = readFileSync(join(root, 'starter'), 'utf8').endsWith('/launcher\n')
    return { isKnown, seen: { exitCode, stdout, stderr, files: Object.fromEntries(left) } }
  }
}

/** What is seen of a plain build, of the first under hgbuild, and of a known one. */
async function buildsOf(project: Project, hgbuild: readonly string[] = HGBUILD) {
  const build = builderOf(project)
  const [plain, first] = [await build([]), await build(hgbuild)]
  assert.equal(first.isKnown, false)
  let known = first
  await eventually('the node starts the build by itself', 60_000, async () => {
    known = await build(hgbuild)
    if (!known.isKnown) assert.deepEqual(known.seen, first.seen)
    return known.isKnown
  })
  return { plain: plain.seen, first: first.seen, known: known.seen }
}

const FLAGS = 'all: ; @+echo "$$MAKEFLAGS|$$MAKEFILES|$$GNUMAKEFLAGS" | sed "s/fifo:[^ |]*/fifo/"\n'
const NINJA = 'rule step\n  command = echo "$$MAKEFLAGS" >> runs; false\nbuild out: step\n'

const PROJECTS: Readonly<Record<string, Project>> = {
  'make gets no -j': { command: 'make', files: { Makefile: FLAGS } },
  'make keeps its -j': { command: 'make -k -j3', files: { Makefile: FLAGS } },
  'make keeps its MAKEFLAGS': { command: 'make', files: { Makefile: FLAGS }, env: { MAKEFLAGS: '-j2 -s' } },
  'the typed -j wins over that of an included makefile': {
    command: 'make -j2',
    files: { Makefile: `include common.mk\n${FLAGS}`, 'common.mk': 'MAKEFLAGS += -j8\n' },
  },
  'a failing recipe runs once and prints once': {
    command: 'make -j2 program',
    files: { Makefile: 'program: ; @echo erased >> chip; echo no answer >&2; false\n' },
  },
  'a recipe that makes its directory and fails, fails the build': {
    command: 'make',
    files: { Makefile: 'dist: ; @mkdir $@ && false\n' },
  },
  'a target that a failing recipe has changed is kept': {
    command: 'make -j2',
    files: { Makefile: 'de.po: always ; @echo merged >> $@; false\nalways:\n', 'de.po': 'a week of work\n' },
  },
  'recipes keep their serial order, and each can read stdin': {
    command: 'make re',
    files: { Makefile: 're: clean app\nclean: ; @sleep 0.1; rm -f app\napp: ; @read line; echo $$line > $@\n' },
  },
  'ninja keeps its -j, gets no jobserver and fails once': { command: 'ninja -j2', files: { 'build.ninja': NINJA } },
}

const skip = process.platform !== 'linux' && 'it looks at /proc'

for (const [name, project] of Object.entries(PROJECTS)) {
  test(name, { skip }, async () => {
    const { plain, first, known } = await buildsOf(project)
    assert.deepEqual(first, plain)
    assert.deepEqual(known, plain)
  })
}

test('ninja without a -j gets one that fits the mesh, and still fails once', { skip }, async () => {
  const { plain, first, known } = await buildsOf({ command: 'ninja', files: { 'build.ninja': NINJA } })
  const expected = { ...plain, files: { ...plain.files, arguments: `-j${SLOTS}\n` } }
  assert.deepEqual([first, known], [expected, expected])
})

test('without a node, ninja gets the same -j as before', { skip }, async () => {
  const build = builderOf({ command: 'ninja', files: { 'build.ninja': NINJA }, isInOneFolder: true })
  const first = await build(HGBUILD)
  await eventually('the node starts the build by itself', 60_000, async () => (await build(HGBUILD)).isKnown)
  await runCommand([join(BIN, 'hg'), 'node', 'stop'], { env: { ...machineEnvironment(), ...node } })
  assert.deepEqual(await build(HGBUILD), { isKnown: true, seen: first.seen })
})

test('with --strict-jobs, ninja gets no -j', { skip }, async () => {
  const project = { command: 'ninja', files: { 'build.ninja': NINJA } }
  const { plain, first, known } = await buildsOf(project, [...HGBUILD, '--strict-jobs'])
  assert.deepEqual([first, known], [plain, plain])
})

test('a build is still known after its node has restarted', { skip }, async () => {
  const build = builderOf({ command: 'make', files: { Makefile: FLAGS } })
  const plain = await build([])
  await eventually('the node starts the build by itself', 60_000, async () => {
    const { isKnown, seen } = await build(HGBUILD)
    assert.deepEqual(seen, plain.seen)
    return isKnown
  })
  const restart = await runCommand([join(BIN, 'hg'), 'node', 'restart'], { env: { ...machineEnvironment(), ...node } })
  assert.equal(restart.exitCode, 0, restart.stderr)
  assert.deepEqual(await build(HGBUILD), { isKnown: true, seen: plain.seen })
})
