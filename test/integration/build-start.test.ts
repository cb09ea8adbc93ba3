import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { mustRun, runCommand } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { flushNodes } from '../lab/nodes.ts'
import { macCodePath } from '../lab/simulated-mac.ts'
import { programsMissing } from '../lab/support.ts'
import { machineEnvironment } from './oracle/oracle-mesh.ts'

// A known build starts without Node.js and without a node. Spec: docs/development/build-start.md

const BIN = join(import.meta.dirname, '../../bin')
const skip = process.platform === 'linux' ? programsMissing('make', 'gcc') : 'it looks at /proc'

const MAKEFILE = `$(shell readlink /proc/$$(cut -d' ' -f4 /proc/$$PPID/stat)/exe > ../starter; gcc -dumpversion > /dev/null)
VPATH = part
program: $(patsubst %.c,%.o,$(notdir $(wildcard *.c */*.c)))
\tgcc -o $@ $^
%.o: %.c
\tgcc -Wall -c $< -o $*.new.o && mv $*.new.o $@
`

/** A project and a state directory of their own. */
class Desk {
  readonly cwd: string
  readonly home: string
  readonly env: Readonly<Record<string, string>>
  readonly #root: string
  readonly #bin: string
  readonly #context: TestContext

  constructor(context: TestContext, added: Readonly<Record<string, string>> = {}, system?: 'mac') {
    this.#context = context
    this.#root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-start-')))
    this.#bin = system === 'mac' ? join(macCodePath(this.#root, []).program, 'bin') : BIN
    this.cwd = join(this.#root, 'project')
    this.home = join(this.#root, 'home')
    const { CI: _, ...machine } = machineEnvironment()
    const PATH = `${this.#root}/bin:${machine['PATH']}`
    this.env = { ...machine, PATH, HG_HOME: this.home, HG_MDNS: 'off', HG_PORT: '0', HG_HTTP_PORT: '0', ...added }
    for (const folder of [join(this.cwd, 'part'), join(this.#root, 'bin')]) mkdirSync(folder, { recursive: true })
    bringKnownCompilers(this.home)
    this.write('Makefile', MAKEFILE)
    this.write('main.c', 'int f(void); int main(void) { return f(); }\n')
    this.write('part/f.c', 'int f(void) { return 1; }\n')
    context.after(async () => {
      await runCommand([join(this.#bin, 'hg'), 'node', 'stop'], { env: this.env })
      rmSync(this.#root, { recursive: true, force: true, maxRetries: 3 })
    })
  }

  write(name: string, text: string): void {
    writeFileSync(join(this.cwd, name), text)
  }

  clean(): void {
    for (const name of ['program', 'main.o', 'f.o']) rmSync(join(this.cwd, name), { force: true })
  }

  hg(...args: readonly string[]): Promise<string> {
    return mustRun([join(this.#bin, 'hg'), ...args], { env: this.env })
  }

  get hasNode(): boolean {
    return existsSync(join(this.home, 'agent.sock'))
  }

  async build(prefix: readonly string[] = [join(this.#bin, 'hgbuild')]) {
    const { exitCode, stdout, stderr } = await runCommand([...prefix, 'make'], { cwd: this.cwd, env: this.env })
    const program = join(this.cwd, 'program')
    return {
      isNative: readFileSync(join(this.#root, 'starter'), 'utf8').endsWith('/launcher\n'),
      said: (stderr.match(/^hybridgrid: .*/gm) ?? []).join('\n').replace(/ · [\d.]+ m?s$/m, ''),
      seen: {
        exitCode,
        stdout,
        stderr: stderr.replace(/^hybridgrid: .*\n/gm, ''),
        program: existsSync(program) && readFileSync(program, 'base64'),
      },
    }
  }

  /** Builds until the build is known and launchers serve its compiles, and then stops the node. */
  async rest(hits = 2): Promise<this> {
    await eventually('launchers serve the build', 120_000, async () => {
      this.clean()
      const before = this.hasNode ? await this.repeated() : 0
      const { isNative } = await this.build()
      await flushNodes(this)
      return isNative && (await this.repeated()) >= before + hits
    })
    await this.hg('node', 'stop')
    return this
  }

  /** How many hits launchers have served since the node started. */
  async repeated(): Promise<number> {
    return JSON.parse(await this.hg('stats', '--json')).repeated ?? 0
  }

  /** Keeps a node from starting, until the returned function is called. That resolves when one has started. */
  holdStart(): () => Promise<void> {
    const holder = spawn('sh', ['-c', 'read line', 'node', 'start'])
    this.#context.after(() => holder.kill())
    writeFileSync(join(this.home, 'start.lock'), `${holder.pid}\n`)
    return async () => {
      holder.kill()
      await eventually('the node has started', 60_000, () => this.hasNode)
    }
  }
}

test('a build with nothing to do starts neither Node.js nor a node', { skip }, async (context) => {
  const desk = await new Desk(context).rest()
  const [plain, ours] = [await desk.build([]), await desk.build()]
  assert.deepEqual(ours, { isNative: true, said: 'hybridgrid: no compiles', seen: plain.seen })
  assert.deepEqual(readdirSync(join(desk.home, 'starting')), ['deferred-node'])
  assert.equal(existsSync(join(desk.home, 'start.lock')) || desk.hasNode, false)
  const unread = `${join(BIN, 'hgbuild')} make -s 2>&1 | true; exit \${PIPESTATUS[0]}`
  assert.equal((await runCommand(['bash', '-c', unread], { cwd: desk.cwd, env: desk.env })).exitCode, 0)
  assert.equal((await desk.build()).isNative, true)
  await desk.hg('stats')
})

test('after a build that needed no node, the commands of hg work as if it had started one', {
  skip,
}, async (context) => {
  const desk = await new Desk(context).rest()
  const status = () => runCommand([join(BIN, 'hg'), 'node', 'status'], { env: desk.env })
  assert.equal((await status()).exitCode, 3)
  for (const commands of [['peers', 'node stop'], ['node stop'], ['cache stats', 'node status', 'node stop']]) {
    assert.deepEqual([(await desk.build()).isNative, desk.hasNode], [true, false])
    for (const command of commands) await desk.hg(...command.split(' '))
    assert.equal((await status()).exitCode, 3, `after ${commands}`)
  }
})

for (const [name, source] of [
  ['with a warning', 'int f(void) { int unused; return 2; }\n'],
  ['that fails', 'int f(void) { return; ) }\n'],
] as const) {
  test(`hits and a quick compile ${name} do not wait, and the node hears of them`, { skip }, async (context) => {
    const desk = await new Desk(context).rest()
    desk.write('part/f.c', source)
    desk.clean()
    const plain = await desk.build([])
    desk.clean()
    const letStart = desk.holdStart()
    assert.deepEqual(await desk.build(), {
      isNative: true,
      said: 'hybridgrid: 2 compiles: 1 cached, 1 here (1 while the node was starting)',
      seen: plain.seen,
    })
    await letStart()
    await eventually('the node knows the build', 60_000, async () =>
      /2 compiles, 1 cached.*still starting/s.test(await desk.hg('why')),
    )
  })
}

test('a Mac starts builds in the same way', { skip }, async (context) => {
  const desk = await new Desk(context, {}, 'mac').rest(1)
  assert.deepEqual(await desk.build(), { ...(await desk.build([])), isNative: true, said: 'hybridgrid: no compiles' })
  desk.write('part/f.c', 'int f(void) { return 2; }\n')
  const letStart = desk.holdStart()
  assert.equal((await desk.build()).said, 'hybridgrid: 1 compile: 1 here (1 while the node was starting)')
  await letStart()
  // Its environment depends on whether the tree was configured under hgbuild.
  await desk.rest(1)
  desk.write('CMakeCache.txt', '')
  assert.equal((await desk.build()).isNative, false)
})

test('a compile without a record waits for the node, which takes the build on', { skip }, async (context) => {
  const desk = await new Desk(context).rest()
  desk.write('my.socket.c', 'int added;\n')
  const { isNative, said, seen } = await desk.build()
  assert.deepEqual([isNative, seen.exitCode], [true, 0])
  assert.match(said, /^hybridgrid: 1 compile: 1 here \(1 with no other machine\)$/m)
  assert.deepEqual(readdirSync(join(desk.home, 'starting')), [])
})

test('in CI, even a quick compile waits, and its result is cached', { skip }, async (context) => {
  const desk = await new Desk(context, { CI: 'true' }).rest()
  desk.write('part/f.c', 'int f(void) { return 2; }\n')
  assert.match((await desk.build()).said, /1 compile: 1 here \(1 with no other machine\)/)
  desk.clean()
  assert.match((await desk.build()).said, /2 compiles: 2 cached/)
})

test('the records of a node with other settings are not used', { skip }, async (context) => {
  const desk = new Desk(context)
  await desk.hg('node', 'start', '--detach', '--compatible')
  await desk.rest()
  desk.clean()
  assert.equal((await desk.build()).isNative, true)
  assert.equal(await desk.repeated(), 0)
})

test('a build goes on if no node can be started, and the next one says why', { skip }, async (context) => {
  const desk = await new Desk(context).rest()
  writeFileSync(join(desk.home, 'format'), 'format = 99\n')
  desk.write('new.c', 'int added;\n')
  const [first, second] = [await desk.build(), await desk.build()]
  assert.deepEqual([first.isNative, first.seen.exitCode, second.isNative], [true, 0, false])
  assert.equal(first.said, 'hybridgrid: compiling locally because no node could be started; see `hg node logs`')
  assert.match(second.said, /format 99/)
})

test('a build starts through Node.js after any change that it may depend on', { skip }, async (context) => {
  const desk = await new Desk(context).rest()
  const state = join(desk.home, 'agent.state')
  const isNativeAfter = async (change: () => unknown, undo: () => unknown = () => undefined) => {
    const saved = readFileSync(state)
    assert.equal((await desk.build()).isNative, true)
    await change()
    const { isNative } = await desk.build()
    await runCommand([join(BIN, 'hg'), 'node', 'stop'], { env: desk.env })
    undo()
    writeFileSync(state, saved)
    return isNative
  }
  const adding = (file: string) => [() => writeFileSync(file, ''), () => rmSync(file)] as const
  const damaged = () => writeFileSync(state, readFileSync(state, 'latin1').replace('HG_HOME=', 'HG_HOMY='), 'latin1')
  assert.deepEqual(
    {
      marker: await isNativeAfter(...adding(join(desk.cwd, '.hybridgrid-local-only'))),
      misspelt: await isNativeAfter(...adding(join(desk.cwd, '../Hybridgri_ldocal_only.txt'))),
      settings: await isNativeAfter(...adding(join(desk.home, 'config.toml'))),
      damage: await isNativeAfter(damaged),
      cache: await isNativeAfter(() => desk.hg('cache', 'clear')),
      program: await isNativeAfter(...adding(join(desk.cwd, '../bin/cc'))),
    },
    { marker: false, misspelt: false, settings: false, damage: false, cache: false, program: false },
  )
})

test('what a compile has made without the node counts as private, even if it was moved', { skip }, async (context) => {
  const desk = await new Desk(context).rest()
  desk.write('part/f.c', 'int f(void) { return 2; }\n')
  const letStart = desk.holdStart()
  assert.match((await desk.build()).said, /1 while the node was starting/)
  await letStart()
  await eventually('the node knows the build', 60_000, async () => /still starting/.test(await desk.hg('why')))
  const placeOfReader = async (object: string) => {
    const argv = [join(BIN, 'hgbuild'), '-v', 'gcc', '-c', '-xc', object, '-o', 'read.o']
    return /^\[local ([\w-]+)\]/.exec((await runCommand(argv, { cwd: desk.cwd, env: desk.env })).stderr)?.[1]
  }
  assert.deepEqual([await placeOfReader('main.o'), await placeOfReader('f.o')], ['no-peers', 'private-input'])
})
