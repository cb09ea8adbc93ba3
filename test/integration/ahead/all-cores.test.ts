import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { isMeshActivity } from '../../../src/status/activity.ts'
import { isStats } from '../../../src/status/job-listing.ts'
import { describeResult, mustRun, startCommand } from '../../lab/command.ts'
import { eventually } from '../../lab/eventually.ts'
import { askNode } from '../../lab/nodes.ts'
import { programsMissing } from '../../lab/support.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'

const HGBUILD = join(import.meta.dirname, '../../../bin/hgbuild')
const STEMS = [...'abcde']
const CC = 'gcc -g -O2 -Wall -c'
/** Holds the build until the test has seen its guesses end. A guess whose source is edited earlier may be made again. */
const PAUSE = 'until [ -e go ]; do sleep 0.05; done'
const WAIT_MAX_MS = 60_000

suite('with --all-cores, a machine without peers or a key', { skip: programsMissing('gcc', 'make') }, () => {
  let root: string
  let node: LoopbackNode
  before(async () => {
    root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-all-cores-')))
    node = await startLoopbackNode(root, 'alone', { flags: ['--fixed-load', '0'] })
  })
  after(async () => {
    await stopLoopbackNodes([node])
    rmSync(root, { recursive: true, force: true })
  })
  const started = async () => (await askNode(node, 'stats', isStats)).lookAhead?.['started'] ?? 0
  const isIdle = async () =>
    (await askNode(node, 'activity', isMeshActivity, { since: Date.now() }))[0]?.running.length === 0

  /** Runs a script that pauses for this many guesses. Its objects and warnings must be the plain ones. Returns the summary. */
  async function build(script: string, guesses: number): Promise<string> {
    const cwd = mkdtempSync(join(root, 'project-'))
    const writeSources = () => {
      for (const stem of STEMS)
        writeFileSync(join(cwd, `${stem}.c`), `char *${stem}(void) { int unused; return "${cwd}"; }\n`)
    }
    const objects = () => STEMS.map((stem) => readFileSync(join(cwd, `${stem}.o`)))
    writeSources()
    writeFileSync(join(cwd, 'rules.mk'), `%.o: %.c ; ${CC} $<\n`)
    writeFileSync(join(cwd, 'goals.mk'), `pause: ; ${PAUSE}\nobjects: $(STEPS)\n`)
    const [options, earlier] = [{ cwd, env: node.env }, await started()]
    const running = startCommand([HGBUILD, '--all-cores', 'sh', '-ec', `exec 2>&1; ${script}`], options)
    const hasGuessed = async () => (await started()) >= earlier + guesses && (await isIdle())
    await eventually('the guesses end', WAIT_MAX_MS, hasGuessed).finally(() => writeFileSync(join(cwd, 'go'), ''))
    const result = await running.ended
    assert.equal(result.exitCode, 0, describeResult(result))
    const made = objects()
    writeSources()
    assert.equal(result.stdout, await mustRun(['sh', '-ec', `exec 2>&1; rm *.o; ${script}`], options))
    assert.deepEqual(made, objects())
    return result.stderr
  }

  test('compiles the sources beside the first two, and drops the result of one that is edited', async () => {
    const script = `${CC} a.c; ${CC} b.c; ${PAUSE}; echo 'int late;' >>e.c; for stem in c d e; do ${CC} $stem.c; done`
    assert.match(await build(script, 3), /: 5 compiles: 5 here .*2 with --all-cores.* 2 started early/)
  })

  test('compiles what an inner make needs, by its own files, variables and goal', async () => {
    const script = `cd ..; make -s -C "$(basename "$OLDPWD")" -f rules.mk -f goals.mk STEPS='a.o pause b.o c.o d.o e.o' objects`
    assert.match(await build(script, 4), /: 5 compiles: 5 here .* 4 started early/)
  })

  test('compiles nothing early that is bound more tightly than `hgbuild`, or that has to wait its turn', async () => {
    const make = `make -s -f rules.mk -f goals.mk STEPS='${STEMS.map((stem) => `${stem}.o`).join(' ')}' objects`
    for (const script of [`ulimit -t 300; ${make}`, `echo .NOTPARALLEL: >>goals.mk; ${make}`]) {
      const earlier = await started()
      assert.match(await build(script, 0), /: 5 compiles: 5 here /)
      assert.equal(await started(), earlier, script)
    }
  })
})
