import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { MARKER_NAME } from '../../src/execution/privacy/marker.ts'
import { type CommandOptions, runCommand } from '../lab/command.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh } from './oracle/oracle-mesh.ts'

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')

const MAIN = 'int a(int), b(int); int main(int c, char **v) { return a(c) + b(c); }'
const A = '__attribute__((noipa)) int a(int n) { return n * 3; }'
const B = '__attribute__((noipa)) int b(int n) { return n + 7; }'

describe("gcc's LTO partitions", () => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-lto-')))
  let mesh: OracleMesh
  let builds = 0
  before(async () => {
    mesh = await startOracleMesh('trees')
  })
  after(async () => {
    await mesh.stop()
    rmSync(root, { recursive: true })
  })

  /** Compiles a program of three partitions, with `a` as the source of one. */
  async function project(name: string, a = A) {
    const [cwd, temporary] = [join(root, name), join(root, `${name}-tmp`)]
    for (const folder of [cwd, temporary]) mkdirSync(folder)
    const env = { ...machineEnvironment(), ...mesh.env, HG_MDNS: 'off', TMPDIR: temporary, TERM: 'xterm' }
    for (const [file, text] of Object.entries({ 'main.c': MAIN, 'a.c': a, 'b.c': B }))
      writeFileSync(join(cwd, file), `${text}\n`)
    const compile = async (...sources: readonly string[]) =>
      assert.equal((await runCommand(['gcc', '-O2', '-g', '-flto', '-c', ...sources], { cwd, env })).exitCode, 0)
    await compile('main.c', 'a.c', 'b.c')

    /** Links with and without `hgbuild`, compares the two, and tells where each partition was compiled. */
    async function link(
      options: readonly string[],
      init: { own?: readonly string[] } & Pick<CommandOptions, 'stderr'> = {},
    ) {
      const { own = [], ...streams } = init
      // The symbol keeps the link as a whole from being a cache hit.
      const unique = `-Wl,--defsym=build=${builds}`
      const command = [
        'gcc',
        '-O2',
        '-g',
        '-flto-partition=1to1',
        unique,
        ...options,
        'main.o',
        'a.o',
        'b.o',
        '-o',
        'app',
      ]
      const HG_BUILD = `lto-${builds++}`
      const run = async (argv: readonly string[]) => {
        const { exitCode, stdout, stderr } = await runCommand(argv, { cwd, env: { ...env, HG_BUILD }, ...streams })
        const names = readdirSync(cwd).filter((file) => file.startsWith('app'))
        const files = names.map((file) => [file, readFileSync(join(cwd, file)).toString('base64')])
        for (const file of names) rmSync(join(cwd, file))
        return { exitCode, stdout, stderr, files }
      }
      const plain = await run(command)
      assert.deepEqual(await run([HGBUILD, '--quiet', ...own, ...command]), plain)
      assert.deepEqual(readdirSync(temporary), [])
      const jobs = (await mesh.jobsOf(HG_BUILD)).filter(({ subject }) => /^app \(LTO partition \d\)$/.test(subject))
      const places = jobs.map(({ peer, cache, reason }) => (cache === null ? (peer ?? reason) : 'cache')).sort()
      return { ...plain, places }
    }
    return { cwd, compile, link }
  }

  test('run on the worker and then come from the cache, whatever the form of -flto', async () => {
    const { link } = await project('forms')
    const first = await link(['-flto=auto'], { own: ['--no-fallback'] })
    assert.deepEqual([first.exitCode, first.places], [0, ['worker', 'worker', 'worker']])
    for (const form of [['-flto'], ['-flto=2'], []]) {
      assert.deepEqual((await link(form)).places, ['cache', 'cache', 'cache'])
    }
    assert.equal((await link(['-flto=jobserver'], { own: ['--verify'] })).places.length, 3)
  })

  test('warn as in a plain link, also at a terminal', async () => {
    const { link } = await project(
      'warns',
      'char to[4]; __attribute__((noipa)) int a(int n) { __builtin_memset(to + 2, n, 9); return *to; }',
    )
    for (const stderr of ['pipe', 'terminal'] as const) {
      const linked = await link(['-flto=2'], { stderr })
      assert.match(linked.stderr, /char to\[4\]/)
      assert.notDeepEqual(linked.places, ['cache', 'cache', 'cache'])
    }
  })

  test('stay local if a function reads a file through the assembler', async () => {
    const reads = String.raw`__attribute__((noipa)) int a(int n) { __asm__(".pushsection .rodata\n.incbin \"blob\"\n.popsection"); return n; }`
    const { cwd, link } = await project('reads', reads)
    for (const contents of ['one', 'two']) {
      writeFileSync(join(cwd, 'blob'), contents)
      assert.ok((await link(['-flto=2'])).places.includes('assembler-input'))
    }
  })

  test('stay local if they write side files, or have code of a local-only project', async () => {
    const { cwd, compile, link } = await project('local')
    assert.deepEqual(new Set((await link(['-flto=2', '-fstack-usage'])).places), new Set(['extra-output']))
    assert.deepEqual((await link(['-flto=2'], { own: ['--no-remote'] })).places, [])
    assert.deepEqual((await link(['-flto=2', '-wrapper', 'env'])).places, [])

    const secret = join(root, 'secret')
    mkdirSync(secret)
    writeFileSync(join(secret, MARKER_NAME), '')
    writeFileSync(join(secret, 'a.c'), A)
    for (const source of [join(secret, 'a.c'), '../secret/a.c']) {
      await compile(source)
      assert.ok((await link(['-flto=2'])).places.includes('local-only'), `${source} from ${cwd}`)
    }
  })
})
