import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { RunnerError, type RunnerFailure, type RunTree } from '../../src/action/runner.ts'
import { STEP_RESOURCES } from '../../src/tools/nvcc/steps/step-rules.ts'
import { appears, descendants, killSandboxes } from './sandbox-processes.ts'
import { type SandboxBench, sandboxBench, sourceOf, tooManyArguments } from './sandbox-rig.ts'

/** A hostile compile stays within its sandbox and its limits, and the next compile still works. */
const MIB = 1024 * 1024

/** Limits small enough to reach quickly. */
const LIMITS = {
  wallMs: 60_000,
  memoryBytes: 512 * MIB,
  diskBytes: 16 * MIB,
  files: 200,
  processes: 32,
  outputBytes: 1 * MIB,
  printedBytes: 64 * 1024,
}

let bench: SandboxBench
let confined = false
before(async () => {
  bench = await sandboxBench({ limits: LIMITS })
  confined = bench.runner.sandbox.kind === 'namespaces'
})
after(() => bench.stop())

/** A test that needs namespaces. Afterwards an ordinary compile must still work. */
function hostile(name: string, attempt: () => Promise<void>): void {
  test(name, async (context) => {
    if (!confined) return context.skip('no namespaces')
    await attempt()
    const { stdout } = await bench.shell('echo fine')
    assert.equal(Buffer.from(stdout).toString(), 'fine\n')
  })
}

const REFUSED_FILES: Readonly<Record<string, string>> = {
  'a library beside the machine’s': '/usr/lib/evil.so',
  'a library where another machine has them': '/usr/lib32/evil.so',
  'a header of the compiler': '/usr/lib/gcc/x86_64-linux-gnu/12/include/stddef.h',
  'a program': '/bin/as',
  'a program of a cross compiler': '/usr/x86_64-linux-gnu/bin/as',
  'a list of libraries to be loaded': '/etc/ld.so.preload',
  'a device': '/dev/mem',
  'a file of the kernel': '/proc/self/exe',
  'a path that climbs': '/home/peer/../../etc/passwd',
  'a path with an empty part': '/home//peer',
  'a path that is no file': '/home/peer/',
  'a relative path': 'home/peer/x.h',
  'a path with a NUL': '/home/peer/x\0y',
  'a path without end': `/home/${'long/'.repeat(1000)}x.h`,
}

for (const [what, path] of Object.entries(REFUSED_FILES)) {
  hostile(`a tree with ${what} is refused`, () => refused({ ...nothing, files: [fileAt(path)] }))
}

const REFUSED_TREES: Readonly<Record<string, () => Partial<RunTree>>> = {
  'a folder among the machine’s': () => ({ folders: ['/usr/lib/evil'] }),
  'a folder that climbs': () => ({ folders: ['/home/peer/..'] }),
  'a link among the machine’s': () => ({ links: [{ path: '/usr/lib/evil', target: '/home/peer' }] }),
  'a link in place of the machine’s': () => ({ links: [{ path: '/bin', target: '/home/peer' }] }),
  'a link to nothing': () => ({ links: [{ path: '/home/peer/x', target: '' }] }),
  'a file behind its own link': () => ({
    files: [fileAt('/home/peer/lib/evil.so')],
    links: [{ path: '/home/peer', target: '/usr' }],
  }),
  'a link behind its own link': () => ({
    links: [
      { path: '/home/peer/a', target: '/usr' },
      { path: '/home/peer/a/lib', target: '/' },
    ],
  }),
  'a folder behind its own link': () => ({ folders: ['/a/b'], links: [{ path: '/a', target: '/usr' }] }),
  'a file that is a link, too': () => ({ files: [fileAt('/a')], links: [{ path: '/a', target: '/usr' }] }),
  'content from beside the store': () => ({ files: [fileAt('/a')], sourceOf: () => '../outside/secret' }),
  'content from anywhere': () => ({ files: [fileAt('/a')], sourceOf: () => '/etc/passwd' }),
}

for (const [what, tree] of Object.entries(REFUSED_TREES)) {
  hostile(`a tree with ${what} is refused`, () => refused({ ...nothing, ...tree() }))
}

hostile('a working directory that symlinks resolve to a protected path is refused', async () => {
  const links = [{ path: '/home/peer', target: '../usr/lib' }]
  await fails('RUNNER_PATH_REFUSED', bench.shell('true', { cwd: '/home/peer/evil', tree: { ...nothing, links } }))
})

hostile('a file that is listed twice in a tree, or under another file, is not placed', async () => {
  const twice = [fileAt('/home/peer/x'), fileAt('/home/peer/x')]
  await notStarted('copying a file of a tree', { ...nothing, files: twice })
  const below = [fileAt('/home/peer/x'), fileAt('/home/peer/x/y')]
  await notStarted('making a directory of a tree', { ...nothing, files: below })
})

hostile('a blob missing from the store is reported', async () => {
  await notStarted('copying a file of a tree', { ...nothing, files: [fileAt('/a')], sourceOf: () => 'ab/cdef' })
})

hostile('symlinks cannot escape the sandbox', async () => {
  const climbing = `${'../'.repeat(20)}etc/passwd`
  const links = [
    { path: '/home/peer/a', target: climbing },
    { path: '/home/peer/b', target: '/etc/passwd' },
    { path: '/home/peer/c', target: bench.folder },
    { path: '/home/peer/d', target: '/proc/1/root' },
  ]
  const { stdout, exitCode } = await bench.shell('cat a b; ls c/ d/', { tree: { ...nothing, links } })
  assert.equal(Buffer.from(stdout).toString(), '')
  assert.notEqual(exitCode, 0)
})

hostile('a compile cannot include the host’s files', async () => {
  const source = ['#include "/etc/passwd"', 'asm(".incbin \\"/etc/hostname\\"");', `asm(".incbin \\"${secret()}\\"");`]
  for (const line of source) {
    const tree = bench.treeOf({ '/home/peer/x.c': `${line}\n` })
    const args = ['-c', 'x.c']
    const result = await bench.run({ compiler: '/usr/bin/gcc', args, env: ['PATH=/usr/bin'], outputs: ['x.o'], tree })
    assert.notEqual(result.exitCode, 0, line)
    assert.match(Buffer.from(result.stderr).toString(), /No such file|file not found/)
    assert.deepEqual(result.outputs, [])
  }
})

const OUTPUTS: Readonly<Record<string, string>> = {
  'a link out': 'ln -s /usr/bin/gcc out',
  'a link out, relative': `ln -s ${'../'.repeat(20)}etc/passwd out`,
  'a link within': 'echo x > there; ln -s there out',
  'a pipe': 'mkfifo out',
  'a folder': 'mkdir out',
  'a device': 'mknod out c 1 5',
}

for (const [what, command] of Object.entries(OUTPUTS)) {
  hostile(`an output that is ${what} is not returned`, async () => {
    const { exitCode, outputs } = await bench.shell(command, { outputs: ['out'] })
    assert.equal(exitCode === 0, !command.startsWith('mknod'), 'only a device cannot even be made')
    assert.deepEqual(outputs, [])
  })
}

hostile('an output whose directory became a symlink is not returned', async () => {
  for (const [target, name] of [
    ['/usr/bin', 'gcc'],
    [`${'../'.repeat(20)}etc`, 'passwd'],
  ]) {
    const { exitCode, outputs } = await bench.shell(`rmdir sub && ln -s ${target} sub`, { outputs: [`sub/${name}`] })
    assert.equal(exitCode, 0)
    assert.deepEqual(outputs, [])
  }
})

hostile('the host’s files cannot be written or removed', async () => {
  const attempts = [
    'echo > /usr/bin/evil',
    'echo > /usr/lib/evil',
    'rm -f /usr/bin/gcc',
    'chmod 777 /usr/bin',
    'rm /dev/null',
  ]
  for (const attempt of attempts) assert.notEqual((await bench.shell(attempt)).exitCode, 0, attempt)
  assert.equal(existsSync('/usr/bin/evil') || existsSync('/usr/lib/evil'), false)
})

hostile('a compile cannot gain privileges', async () => {
  for (const attempt of ['unshare --user true', 'unshare --mount true', 'mount -t tmpfs x /tmp', 'chroot / true'])
    assert.notEqual((await bench.shell(attempt)).exitCode, 0, attempt)
  const tree = bench.treeOf({ '/home/peer/x': '#!/bin/sh\necho ran\n' })
  const { stdout, stderr } = await bench.shell('chmod +x x && echo mine; ./x', { tree })
  assert.equal(Buffer.from(stdout).toString(), 'mine\n', 'what a client sent does not run')
  assert.match(Buffer.from(stderr).toString(), /denied/)
})

hostile('there is no network', async (): Promise<void> => {
  const attempt = "command -v perl >/dev/null || exit 9; perl -e 'socket(S, 2, 1, 0) or exit 9'"
  assert.equal((await bench.shell(attempt)).exitCode, 9)
})

hostile('processes are limited and die with their sandbox', async () => {
  const { exitCode } = await bench.shell('bomb() { bomb | bomb & }; bomb; bomb; wait')
  assert.notEqual(exitCode, undefined)
  assert.deepEqual(
    commands().filter((command) => command === 'sh'),
    [],
  )
})

hostile('what a compile leaves running ends with it', async () => {
  await bench.shell('sleep 1000 & sleep 1000 & true')
  assert.deepEqual(
    commands().filter((command) => command === 'sleep'),
    [],
  )
})

hostile('memory is limited', async () => {
  const { exitCode } = await bench.shell('a=aaaaaaaa; while :; do a=$a$a; done')
  assert.notEqual(exitCode, 0)
})

hostile('a heavy job gets more time and memory, but not without end', async () => {
  const { stdout } = await bench.shell('ulimit -t; ulimit -v', { resources: STEP_RESOURCES })
  assert.equal(Buffer.from(stdout).toString(), `3600\n${32 * 1024 * 1024}\n`)
})

hostile('endless file writes fill only the sandbox', async () => {
  const large = await bench.shell('cat /dev/zero > x')
  assert.notEqual(large.exitCode, 0)
  const many = await bench.shell('i=0; while echo > $i; do i=$((i + 1)); done; echo $i', { cwd: '/home/peer/many' })
  assert(Number(Buffer.from(many.stdout).toString()) < LIMITS.files)
})

hostile('a tree that exceeds the sandbox’s limits is not placed', async () => {
  const many = Array.from({ length: LIMITS.files }, (_, index) => fileAt(`/home/peer/${index}`))
  await notStarted('copying a file of a tree', { ...nothing, files: many })
  const large = bench.keep(Buffer.alloc(LIMITS.diskBytes + 1))
  await notStarted('copying a file of a tree', { ...nothing, files: [{ ...fileAt('/home/peer/large'), ...large }] })
})

hostile('a flood on either stream is refused', async () => {
  const failure: RunnerFailure = { code: 'RUNNER_TOO_LARGE', what: 'printed' }
  await fails(failure, bench.shell('yes'))
  await fails(failure, bench.shell('yes >&2'))
})

hostile('an oversized output is refused', async () => {
  const tooLarge = bench.shell(`head -c ${LIMITS.outputBytes + 1} /dev/zero > out`, { outputs: ['out'] })
  await fails({ code: 'RUNNER_TOO_LARGE', what: 'output' }, tooLarge)
})

hostile('an overlong argument list is refused without affecting other compiles', async () => {
  const other = bench.shell('while [ ! -e /tmp/go ]; do :; done; echo went on', { outputs: ['x'] })
  const { pid } = await appears('sh')
  for (const args of tooManyArguments()) {
    await fails({ code: 'RUNNER_TOO_LARGE', what: 'arguments' }, bench.run({ args }))
  }
  writeFileSync(`/proc/${pid}/root/tmp/go`, '')
  assert.equal(Buffer.from((await other).stdout).toString(), 'went on\n')
})

test('a compile that exceeds its time limit is killed', async () => {
  const hasty = await sandboxBench({ limits: { wallMs: 50 } })
  try {
    await fails('RUNNER_TIME_LIMIT', hasty.shell('sleep 1000'))
  } finally {
    await hasty.stop()
  }
})

test('an abort kills a compile and its descendants', async () => {
  const abort = new AbortController()
  const run = bench.shell('sleep 1000 | sleep 1000', {}, abort.signal)
  run.catch(() => undefined)
  await appears('sleep')
  abort.abort(new Error('no longer wanted'))
  await assert.rejects(run, /no longer wanted/)
  assert.deepEqual(
    commands().filter((command) => command === 'sleep'),
    [],
  )
})

test('an already aborted run does not start', async () => {
  await assert.rejects(bench.shell('true', {}, AbortSignal.abort(new Error('too late'))), /too late/)
})

hostile('when the supervisor is killed its runs are lost, and a new supervisor serves later ones', async () => {
  const run = bench.shell('sleep 1000')
  run.catch(() => undefined)
  await appears('sleep')
  killSandboxes()
  await fails('RUNNER_LOST', run)
  const tree = bench.treeOf({ '/home/peer/x': 'placed' })
  assert.equal(Buffer.from((await bench.shell('cat x', { tree })).stdout).toString(), 'placed')
})

test('stopping leaves nothing behind, whatever was running', async () => {
  const other = await sandboxBench()
  const before = new Set(descendants().map(({ pid }) => pid))
  const run = other.shell('sleep 1000')
  run.catch(() => undefined)
  await appears('sleep')
  await other.runner.stop()
  await assert.rejects(run, (error) => error instanceof RunnerError)
  await fails('RUNNER_STOPPED', other.shell('true'))
  assert.deepEqual(
    commands().filter((command) => command === 'sleep'),
    [],
  )
  assert.deepEqual(
    descendants().filter(({ pid, command }) => !before.has(pid) && command === 'sandbox'),
    [],
  )
  assert.equal(existsSync(join(other.folder, 'work')), false)
  assert.doesNotMatch(readFileSync('/proc/self/mounts', 'utf8'), /^hybridgrid /m)
  await other.stop()
})

const nothing: RunTree = { files: [], sourceOf, links: [], folders: [], view: 0 }

function fileAt(path: string): RunTree['files'][number] {
  return { path, ...bench.keep('some text'), mtimeSeconds: 1 }
}

async function refused(tree: RunTree): Promise<void> {
  await fails('RUNNER_PATH_REFUSED', bench.shell('true', { cwd: '/srv', tree }))
}

async function notStarted(step: string, tree: RunTree): Promise<void> {
  await assert.rejects(bench.shell('true', { tree }), (error) => {
    assert(error instanceof RunnerError && error.reason.code === 'RUNNER_NOT_STARTED', String(error))
    assert.equal(error.reason.step, step)
    return true
  })
}

async function fails(failure: RunnerFailure['code'] | RunnerFailure, run: Promise<unknown>): Promise<void> {
  await assert.rejects(run, (error) => {
    assert(error instanceof RunnerError, String(error))
    assert.deepEqual(typeof failure === 'string' ? error.reason.code : error.reason, failure)
    return true
  })
}

function commands(): readonly string[] {
  return descendants().map(({ command }) => command)
}

/** A world-readable file that the sandbox must hide. */
function secret(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'secret-')))
  mkdirSync(join(folder, 'open'))
  writeFileSync(join(folder, 'open', 'file'), 'a secret')
  after(() => rmSync(folder, { recursive: true, force: true }))
  return join(folder, 'open', 'file')
}
