import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { runCommand } from '../lab/command.ts'
import { nextFileTime } from '../lab/file-time.ts'
import { type OpenWorkbench, openWorkbench } from '../random-projects/open-workbench.ts'

const HG = join(import.meta.dirname, '../../bin/hg')

describe('`hg why`', () => {
  let bench: OpenWorkbench
  before(async () => {
    bench = await openWorkbench('trees')
  })
  after(() => bench?.close())

  /** Runs a build in a directory with `a.c` and `b.c`, and returns what `hg why` then prints. */
  async function why(folder: string, build: string, file = 'a.c'): Promise<string> {
    const cwd = join(bench.folder, folder)
    // Saving a source again would have it compiled ahead.
    const isNew = mkdirSync(cwd, { recursive: true }) !== undefined
    for (const name of isNew ? ['a.c', 'b.c'] : []) writeFileSync(join(cwd, name), 'int a;\n')
    await nextFileTime()
    const options = { cwd, env: bench.gridEnv }
    await runCommand([`${HG}build`, 'sh', '-c', build], options)
    const { stdout, stderr } = await runCommand([HG, 'why', file], options)
    return stdout + stderr
  }

  test('describes the last compile, however it ran and named the file', async () => {
    const build = 'gcc -c a.c; mkdir out; cd out; gcc -save-temps -MD -MF a.d -c ../a.c; gcc -MM ../a.c'
    assert.match(await why('local', build), /^\.\.\/a\.c was compiled on this machine.*\n.*-save-temps/)
    assert.match(await why('several', 'gcc -save-temps -c a.c b.c', 'b.c'), /b\.c was compiled on this machine/)
  })

  test('says so if the file is in another directory', async () => {
    assert.match(await why('first', 'gcc -c a.c'), /^a\.c was/)
    assert.match(await why('second', 'true'), /a\.c was not compiled in the last.*\n.*\/first\/a\.c/)
    assert.match(await why('third', 'rm a.c'), /Found by name: .*\/first\/a\.c/)
  })

  test('shows the argument that changed', async () => {
    assert.match(await why('changed', 'gcc -Da=b -c a.c; gcc -Da=c -c a.c'), /it now has `-Da=c` instead of `-Da=b`/)
  })

  test('gives advice that can be followed after the build has deleted its directory', async () => {
    const install = (options: string, variables = '') =>
      `for _ in 1 2; do d=$(mktemp -d -p "$PWD"); cp a.c $d/t.c; (cd $d; ${variables} gcc ${options} -c t.c); ${HG} cache flush; rm -r $d; done`
    const said = await why('deleted', install('-g'), 't.c')
    const ofBuild = await runCommand([HG, 'why', '--json'], { cwd: join(bench.folder, 'deleted'), env: bench.gridEnv })
    for (const text of [said, ofBuild.stdout]) {
      assert.match(text, /--shared-debug-info/)
      assert.doesNotMatch(text, /cache\s+share/)
    }
    assert.match(await why('deleted', install('-g', 'HG_DEBUG_INFO=shared'), 't.c'), /had the result/)
    assert.match(await why('deleted', install('-flto'), 't.c'), /`-flto` may record.*\n.*only fixed ones help/)
  })

  test('promises no hit for a call that will not come again', async () => {
    const said = await why('once', `mkdir work; gcc -O3 -c a.c -o work/a.o; ${HG} cache flush; rm -r work`)
    assert.match(said, /has not seen this compile.*\n +No action needed\.\n/)
  })

  test('promises no hit once the result is gone', async () => {
    assert.match(await why('cleared', 'gcc -O2 -c a.c'), /will be a cache hit/)
    await bench.forget()
    assert.match(await why('cleared', 'true'), /may run it again/)
  })
})
