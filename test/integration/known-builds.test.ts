import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { type CommandResult, runCommand } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { machineEnvironment } from './oracle/oracle-mesh.ts'

const BIN = join(import.meta.dirname, '../../bin')
const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-known-')))
const tools = join(folder, 'tools')
const usual = machineEnvironment()
const env = {
  ...usual,
  PATH: `${tools}:${usual['PATH']}`,
  ...{ HG_HOME: join(folder, 'home'), HG_MDNS: 'off', HG_PORT: '0', HG_HTTP_PORT: '0' },
}

function build(script: string, changes: Readonly<Record<string, string>> = {}): Promise<CommandResult> {
  return runCommand([join(BIN, 'hgbuild'), 'sh', '-c', script], { env: { ...env, ...changes }, cwd: folder })
}

/** Tells who started it: a process of Node, or the launcher alone. */
const WHO = 'readlink /proc/$PPID/exe'

async function isKnown(changes?: Readonly<Record<string, string>>): Promise<boolean> {
  return (await build(WHO, changes)).stdout.endsWith('/launcher\n')
}

/** What `hgbuild` has just made, or somebody just put into PATH, may change once more. */
function becomesKnown(): Promise<boolean> {
  return eventually('the node starts the build by itself', 20_000, () => isKnown())
}

/** How it ended, and what was said but for the time it took. */
function ending({ exitCode, stdout, stderr }: CommandResult) {
  return { exitCode, stdout, stderr: stderr.replace(/· .*s\n/, '\n') }
}

suite('a build that was started before', {
  skip: process.platform !== 'linux' && 'only Linux has a library in tools',
}, () => {
  before(async () => {
    mkdirSync(join(folder, 'home'))
    bringKnownCompilers(env.HG_HOME)
    mkdirSync(tools)
    await becomesKnown()
  })
  after(async () => {
    await runCommand([join(BIN, 'hg'), 'node', 'stop'], { env })
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
  })

  for (const script of [
    'echo out; echo err >&2; exit 3',
    'kill -TERM $$',
    'gcc --version | head -1; command -v gcc',
    'env | grep -c .',
  ]) {
    test(`ends as the first time: ${script}`, async () => {
      const first = await build(script, { SCRIPT: script })
      const again = await build(script, { SCRIPT: script })
      assert.deepEqual(ending(again), ending(first))
    })
  }

  test('is looked at anew when the environment or a compiler is another', async () => {
    assert.equal(await isKnown({ CFLAGS: '-O2' }), false)
    assert.equal(await isKnown({ CFLAGS: '-O2' }), true)
    writeFileSync(join(tools, 'gcc'), '#!/bin/sh\nexec /usr/bin/gcc "$@"\n', { mode: 0o755 })
    assert.equal(await isKnown(), false)
    await becomesKnown()
  })

  test('runs with its own arguments, unless they name another compiler', async () => {
    const script = `printf '[%s]' "$@"; ${WHO}`
    const run = async (...args: string[]) =>
      (await runCommand([join(BIN, 'hgbuild'), 'sh', '-c', script, 'sh', ...args], { env, cwd: folder })).stdout
    assert.match(await run('-j7', '', 'a b', '--quiet'), /^\[-j7\]\[\]\[a b\]\[--quiet\].*\/launcher\n$/)
    assert.doesNotMatch(await run('CC=/usr/bin/gcc'), /\/launcher\n$/)
    assert.match(await run('install', 'CC=/usr/bin/gcc'), /\/launcher\n$/)
  })

  test('is known in another folder, and runs there', async () => {
    const script = `pwd; echo $PWD; ${WHO}`
    const cwd = mkdtempSync(join(folder, 'worktree-'))
    await build(script)
    const { stdout } = await runCommand([join(BIN, 'hgbuild'), 'sh', '-c', script], { env, cwd })
    assert.deepEqual(stdout.split('\n', 2), [cwd, cwd])
    assert.match(stdout, /\/launcher\n$/)
  })

  test('is looked at anew in another folder if its program is named from there', async () => {
    const [one, other] = [mkdtempSync(join(folder, 'one-')), mkdtempSync(join(folder, 'other-'))]
    for (const cwd of [one, other]) writeFileSync(join(cwd, 'configure'), `#!/bin/sh\n${WHO}\n`, { mode: 0o755 })
    const isKnownIn = async (cwd: string) =>
      (await runCommand([join(BIN, 'hgbuild'), './configure'], { env, cwd })).stdout.endsWith('/launcher\n')
    await eventually('the node starts the script by itself', 20_000, () => isKnownIn(one))
    assert.equal(await isKnownIn(other), false)
  })

  test('is told what is meant for it, and has the last word', async () => {
    const script = "trap 'exit 7' TERM; echo begun; for i in $(seq 600); do sleep 0.05; done"
    for (const time of ['first', 'again']) {
      const child = spawn(join(BIN, 'hgbuild'), ['--quiet', 'sh', '-c', script], { env, cwd: folder, stdio: 'pipe' })
      const ended = once(child, 'close')
      await once(child.stdout, 'data')
      child.kill('SIGTERM')
      assert.deepEqual(await ended, [7, null], time)
    }
  })

  test('gets its summary from a node that has restarted meanwhile', async () => {
    writeFileSync(join(folder, 'late.c'), 'int late;\n')
    await becomesKnown()
    const { exitCode, stdout, stderr } = await build(`${WHO}; ${BIN}/hg node restart; cc -c late.c; exit 5`)
    assert.equal(exitCode, 5)
    assert.match(stdout, /\/launcher\n$/)
    assert.match(stderr, /hybridgrid: 1 compile: .*\nhybridgrid: the node restarted during the build, .*\n$/s)
  })

  test('goes on when the node ends meanwhile', async () => {
    const script = `echo begun; read go; ${WHO}; exit 5`
    for (const time of ['first', 'again']) {
      const child = spawn(join(BIN, 'hgbuild'), ['sh', '-c', script], { env, cwd: folder, stdio: 'pipe' })
      const said = { stdout: '', stderr: '' }
      child.stderr.on('data', (text) => {
        said.stderr += text
      })
      child.stdout.on('data', (text) => {
        said.stdout += text
      })
      const ended = once(child, 'close')
      await once(child.stdout, 'data')
      if (time === 'again') await runCommand([join(BIN, 'hg'), 'node', 'stop'], { env })
      child.stdin.end('go\n')
      assert.deepEqual(await ended, [5, null], time)
      if (time === 'first') continue
      assert.match(said.stdout, /\/launcher\n$/)
      assert.equal(
        said.stderr,
        'hybridgrid: the node stopped during the build; compiles ran locally while it was down\n',
      )
    }
  })
})
