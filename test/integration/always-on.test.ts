import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { isJobList } from '../../src/status/job-listing.ts'
import { mustRun, runCommand } from '../lab/command.ts'
import { nextFileTime } from '../lab/file-time.ts'
import { askNode, flushCalls } from '../lab/nodes.ts'
import { missingPrograms } from '../setup/install-packages.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from './loopback-node.ts'

const ROOT = join(import.meta.dirname, '../..')
const BIN = join(ROOT, 'bin')
const MAKEFILE = 'all:\n\t@gcc -c a.c\nshow:\n\t@printf "[%s]" "$$A" "$$B"\nfail:\n\t@exit 3\n'

const SHELLS = [
  { shell: 'bash', init: 'eval "$(hg shell-init)"', own: 'make() { echo own; }' },
  { shell: 'zsh', init: 'eval "$(hg shell-init)"', own: 'make() { echo own; }' },
  { shell: 'fish', init: 'hg shell-init fish | source', own: 'function make; echo own; end' },
]

suite('builds without `hgbuild` in front', () => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-always-')))
  let node: LoopbackNode
  before(async () => {
    node = await startLoopbackNode(folder, 'node', { flags: ['--ahead', 'off'] })
  })
  after(async () => {
    await stopLoopbackNodes([node])
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
  })

  async function project(name: string, path: string) {
    const cwd = join(folder, name)
    mkdirSync(cwd)
    writeFileSync(join(cwd, 'a.c'), `int ${name}(void) { int unused; return 0; }\n`)
    writeFileSync(join(cwd, 'Makefile'), MAKEFILE)
    await nextFileTime()
    return { cwd, env: { ...node.env, HOME: folder, PATH: `${path}:${node.env['PATH']}` } }
  }

  for (const { shell, init, own } of SHELLS) {
    const skip = missingPrograms({ [shell]: shell }).length > 0 && `needs ${shell}`
    test(`\`hg shell-init\` makes each command of ${shell} a build`, { skip }, async () => {
      const options = await project(shell, BIN)
      const run = (script: string, first = 'true') => runCommand([shell, '-c', `${first}; ${init}; ${script}`], options)
      assert.match((await run('make; make')).stderr, /1 compile: .*1 compile: 1 cached/s)
      assert.equal((await run(`make -s show 'A=two  words' B='*'`)).stdout, '[two  words][*]')
      assert.equal((await run('make fail')).exitCode, 2)
      assert.equal((await run('make', own)).stdout, 'own\n')
      for (const script of ['command make', 'export PATH=/usr/bin:/bin; make']) {
        const { exitCode, stderr } = await run(script)
        assert.deepEqual([exitCode, stderr], [0, ''], script)
      }
    })
  }

  test('the script is the same if Node.js prints it', async () => {
    const print = (...words: string[]) => mustRun([join(BIN, 'hg'), 'shell-init', ...words], { env: node.env })
    for (const { shell } of SHELLS) assert.equal(await print('--', shell), await print(shell))
    assert.equal((await runCommand([join(BIN, 'hg'), 'shell-init', 'csh'], { env: node.env })).exitCode, 2)
  })

  // In the prebuilt packages and on macOS, `hgbuild` is the launcher itself.
  for (const [name, target] of [
    ['script', join(BIN, 'hgbuild')],
    ['launcher', join(ROOT, 'dist/launcher')],
  ] as const) {
    test(`a link named gcc to the ${name} compiles as gcc does, and from the cache`, async () => {
      const links = join(folder, `links-to-${name}`)
      mkdirSync(links)
      symlinkSync(target, join(links, 'gcc'))
      const options = await project(name, links)
      const outcome = async (command: string, env: typeof node.env) => {
        const script = `rm -f a.o; ${command}; echo $?; cksum a.o`
        const { stdout, stderr } = await runCommand(['sh', '-c', script], { ...options, env })
        return { stdout, stderr }
      }
      for (const args of ['-Wall -c a.c', '-c missing.c', '--target=arm64 -c a.c', '--version'])
        assert.deepEqual(await outcome(`gcc ${args}`, options.env), await outcome(`gcc ${args}`, node.env), args)

      const plain = await outcome('gcc -Wall -c a.c', node.env)
      for (const [command, env] of [
        ['gcc', options.env],
        [join(links, 'gcc'), node.env],
        [`${BIN}/hgbuild --quiet gcc`, options.env],
        [`${BIN}/hgbuild --quiet env gcc`, options.env],
        [`${BIN}/hgbuild --quiet env ${links}/gcc`, node.env],
      ] as const) {
        const began = Date.now()
        assert.deepEqual(await outcome(`${command} -Wall -c a.c`, env), plain, command)
        await flushCalls(node)
        const jobs = await askNode(node, 'jobs', isJobList)
        const places = jobs.filter(({ compile, startedAt }) => compile && startedAt >= began).map(({ cache }) => cache)
        assert.deepEqual(places, ['local'], command)
      }
    })
  }
})
