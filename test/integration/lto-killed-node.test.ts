import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readdirSync, realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { mustRun, runCommand } from '../lab/command.ts'
import { startLoopbackNode, stopLoopbackNodes } from './loopback-node.ts'
import { undo } from './undo.ts'

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')
const skip = process.platform !== 'linux' && 'links are split only on Linux'

// The launcher runs a link as its child if the result may be cached, and otherwise becomes it.
for (const options of [[], ['--no-cache']]) {
  test(`a link whose node is killed succeeds, and leaves none of our files in TMPDIR ${options}`, {
    skip,
  }, async (t) => {
    const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'hg-lto-killed-')))
    undo(t, () => rmSync(cwd, { recursive: true }))
    const node = await startLoopbackNode(cwd, 'node')
    undo(t, () => stopLoopbackNodes([node]))
    const temporary = join(cwd, 'tmp')
    mkdirSync(temporary)
    const where = { cwd, env: { ...node.env, TMPDIR: temporary } }
    // The assembler has begun its object when it waits for this pipe.
    writeFileSync(join(cwd, 'a.c'), 'int main(void) { __asm__(".include \\"pipe\\""); return 0; }\n')
    await mustRun(['mkfifo', 'pipe'], where)
    await mustRun(['gcc', '-flto', '-c', 'a.c'], where)

    const linked = runCommand([HGBUILD, '--quiet', ...options, 'gcc', '-flto', 'a.o'], where)
    const pipe = await open(join(cwd, 'pipe'), 'w')
    undo(t, () => pipe.close())
    const leftovers = () => readdirSync(temporary).filter((name) => /^hg-|\.hg\b/.test(name))
    const during = leftovers()
    writeFileSync(join(cwd, 'empty'), '')
    renameSync(join(cwd, 'empty'), join(cwd, 'pipe'))
    process.kill(node.status.pid, 'SIGKILL')

    assert.equal((await linked).exitCode, 0)
    assert.match(during.join(' '), /\bhg-lto-/, 'the node had split the link')
    assert.deepEqual(leftovers(), [])
  })
}
