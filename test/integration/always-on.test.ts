import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { isJobList } from '../../src/status/job-listing.ts'
import { mustRun, runCommand } from '../lab/command.ts'
import { eventually, NotYet } from '../lab/eventually.ts'
import { nextFileTime } from '../lab/file-time.ts'
import { askNode, flushCalls } from '../lab/nodes.ts'
import { missingPrograms } from '../setup/install-packages.ts'
import { POWERSHELL, powerShellMissing } from '../setup/powershell.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from './loopback-node.ts'

const ROOT = join(import.meta.dirname, '../..')
const BIN = join(ROOT, 'bin')
const MAKEFILE = 'all:\n\t@gcc -c a.c\nshow:\n\t@printf "[%s]" "$$A" "$$B"\nfail:\n\t@exit 3\n'
const SHOW_ARGUMENTS = `foreach(n RANGE \${CMAKE_ARGC})
  message("[\${CMAKE_ARGV\${n}}]")
endforeach()
message("build: $ENV{HG_BUILD}")
`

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
      assert.equal((await run('which make')).stdout, await mustRun(['which', 'make'], options))
      for (const script of ['command make', 'export PATH=/usr/bin:/bin; make']) {
        const { exitCode, stderr } = await run(script)
        assert.deepEqual([exitCode, stderr], [0, ''], script)
      }
    })
  }

  test('`hg shell-init` makes each command of PowerShell a build', { skip: powerShellMissing() }, async (t) => {
    const { cwd, env } = await project('powershell', BIN)
    const offline = { POWERSHELL_TELEMETRY_OPTOUT: '1', POWERSHELL_UPDATECHECK: 'Off' }
    // PowerShell reads typed lines only from a terminal that answers its questions.
    const tmux = (...args: string[]) =>
      mustRun(['tmux', '-S', join(cwd, 'tmux'), ...args], { cwd, env: { ...env, ...offline } })
    mkdirSync(join(folder, '.config/powershell'), { recursive: true })
    const profile = 'Set-StrictMode -Version Latest\nhg shell-init powershell | Out-String | iex\n'
    writeFileSync(join(folder, '.config/powershell/profile.ps1'), profile)
    await tmux('new-session', '-d', '-x', '200', '-y', '200', 'sh', '-c', `exec ${POWERSHELL} -NoLogo`)
    t.after(() => tmux('kill-server'))
    const shows = (pattern: RegExp) =>
      eventually(`PowerShell shows ${pattern}`, 60_000, async () => {
        const screen = await tmux('capture-pane', '-p')
        return pattern.test(screen) ? screen : new NotYet(screen)
      })
    let lines = 0
    const run = async (line: string) => {
      await shows(/PS [^\n]*>\s*$/)
      await tmux('send-keys', `clear; ${line}; "ended ${++lines}: $? $LASTEXITCODE"`, 'Enter')
      return shows(new RegExp(`^ended ${lines}: `, 'm'))
    }
    assert.match(await run('make; make'), /1 compile: .*1 compile: 1 cached/s)
    assert.match(await run('make fail'), /: False 2$/m)
    assert.doesNotMatch(await run('& make'), /compile/)

    writeFileSync(join(cwd, 'args.cmake'), SHOW_ARGUMENTS)
    const args = `-DA:BOOL=ON -DB=a.b -P args.cmake -- 'two  words' a,b '' '"' $PSVersionTable.PSEdition`
    await run(`cmake ${args} 2>with; & cmake ${args} 2>without`)
    const [withMesh, plain] = ['with', 'without'].map((name) => readFileSync(join(cwd, name), 'utf8').split('build: '))
    assert.match(plain?.[0] ?? '', /\[-DA:BOOL=ON\].*\[--\]\n\[two {2}words\]/s)
    assert.equal(withMesh?.[0], plain?.[0])
    assert.match(withMesh?.[1] ?? '', /^\S/)

    await run('function make { "own" }')
    assert.match(await run('make'), /^own$/m)
    assert.match(await run('"errors: $($Error.Count)"'), /^errors: 0$/m)
  })

  test('a shell without `function` that shares the profile stays as it is', async () => {
    const script = 'eval "$(hg shell-init)"; command -v make'
    const { stdout, stderr } = await runCommand(['dash', '-c', script], await project('dash', BIN))
    assert.deepEqual([stdout[0], stderr], ['/', ''])
  })

  test('the script is the same if Node.js prints it', async () => {
    const print = (...words: string[]) => mustRun([join(BIN, 'hg'), 'shell-init', ...words], { env: node.env })
    for (const shell of ['bash', 'zsh', 'fish', 'powershell'])
      assert.equal(await print('--', shell), await print(shell))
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

    test(`a link named gcc to the ${name} starts a node, and keeps arguments that are not UTF-8`, async (t) => {
      const links = join(folder, `starting-${name}`)
      mkdirSync(links)
      symlinkSync(target, join(links, 'gcc'))
      const { cwd, env: usual } = await project(`new_${name}`, links)
      const env = { ...usual, HG_HOME: join(cwd, 'home') }
      t.after(() => runCommand([join(BIN, 'hg'), 'node', 'stop'], { env }))
      writeFileSync(join(cwd, 'b.c'), 'char text[] = TEXT;\n')
      const latin1 = ['sh', '-c', `gcc "-DTEXT=\\"$(printf 'caf\\351')\\"" -c b.c && cksum b.o`]
      assert.equal(await mustRun(latin1, { cwd, env }), await mustRun(latin1, { cwd, env: node.env }))

      const { exitCode, stderr } = await runCommand(['gcc', '-c', 'a.c'], { cwd, env })
      assert.deepEqual([exitCode, stderr], [0, ''])
      await flushCalls(env.HG_HOME)
      const jobs = await askNode(env.HG_HOME, 'jobs', isJobList)
      assert.equal(jobs.filter(({ compile }) => compile).length, 1)
    })
  }
})
