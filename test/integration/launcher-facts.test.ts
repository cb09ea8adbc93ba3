import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { runCommand } from '../lab/command.ts'
import { flushCalls } from '../lab/nodes.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh } from './oracle/oracle-mesh.ts'

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')

suite('what only the launcher knows', { skip: process.platform !== 'linux' && 'it needs /proc' }, () => {
  let mesh: OracleMesh
  let cwd = ''

  /** Asserts that the object equals that of a plain compile. Resolves to where it was made. */
  async function compile(source: string, variable: string): Promise<string> {
    const run = async (...launcher: string[]) => {
      const argv = ['env', variable, ...launcher, 'gcc', '-g', '-Iinclude', '-c', source, '-o', 'a.o']
      const { exitCode, stderr } = await runCommand(argv, { cwd, env: { ...machineEnvironment(), ...mesh.env } })
      assert.equal(exitCode, 0, stderr)
      return { place: /^\[(\w+)/m.exec(stderr)?.[1] ?? '', object: readFileSync(join(cwd, 'a.o')) }
    }
    const [earlier, ours, later] = [await run(), await run(HGBUILD, '-v'), await run()]
    assert.ok(ours.object.equals(earlier.object) || ours.object.equals(later.object), variable) // Midnight may pass.
    await flushCalls(mesh)
    return ours.place
  }

  before(async () => {
    cwd = realpathSync(mkdtempSync(join(tmpdir(), 'hg-facts-')))
    mkdirSync(join(cwd, 'include'))
    writeFileSync(join(cwd, 'include/a.h'), 'int a = 1;\n')
    writeFileSync(join(cwd, 'a.c'), '#include <a.h>\n')
    writeFileSync(join(cwd, 'date.c'), 'const char built[] = __DATE__;\n')
    mesh = await startOracleMesh('trees')
  })

  after(async () => {
    await mesh?.stop()
    rmSync(cwd, { recursive: true, force: true })
  })

  test('a peer and the cache give the date of the call’s time zone', async () => {
    for (const zone of ['TZ=WEST11', 'TZ=EAST-14']) {
      assert.equal(await compile('date.c', zone), 'remote')
      assert.equal(await compile('date.c', zone), 'cache')
    }
  })

  test('a compile with PWD=/proc/self/cwd records that path, and is cached by the files of its real directory', async () => {
    const pwd = 'PWD=/proc/self/cwd'
    for (const place of ['remote', 'cache']) assert.equal(await compile('a.c', `PWD=${cwd}`), place)
    assert.equal(await compile('a.c', pwd), 'local')
    assert.equal(await compile('a.c', pwd), 'cache')
    writeFileSync(join(cwd, 'include/a.h'), 'int a = 2;\n')
    assert.equal(await compile('a.c', pwd), 'local')
    assert.equal(await compile('a.c', `PWD=${cwd}`), 'remote')
  })
})
