import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { describeResult, runCommand } from '../../lab/command.ts'
import { flushNodes } from '../../lab/nodes.ts'
import { programsMissing } from '../../lab/support.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { ComparedProject, HGBUILD } from './compared-project.ts'

const skip =
  (process.platform !== 'linux' && 'only Linux has them') || programsMissing('gcc', 'strace', 'proot', 'bwrap')
const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-tracers-')))
after(() => rmSync(root, { recursive: true, force: true }))

const FILES = {
  'a.c': '#include <value.h>\nint value = VALUE;\n',
  'sdk/value.h': '#define VALUE 1\n',
  'next/value.h': '#define VALUE 2\n',
}
const COMPILE = 'gcc -Isdk -c a.c'
const TRACE = join(root, 'trace')
const STRACE = ['strace', '-f', '-e', 'trace=openat', '-o', TRACE]
const sawCompiler = () => readFileSync(TRACE, 'utf8').includes('"sdk/value.h", O_RDONLY|O_NOCTTY')

suite('under another program’s tracer', { skip }, () => {
  let node: LoopbackNode
  before(async () => {
    node = await startLoopbackNode(root, 'node')
  })
  after(() => stopLoopbackNodes([node]))

  async function cachedProject(): Promise<ComparedProject> {
    const at = new ComparedProject(root, node, FILES)
    await at.ours(COMPILE.split(' '))
    await at.expect(COMPILE, 'cache')
    await flushNodes(node)
    return at
  }

  async function messagesOf(argv: readonly string[], { cwd }: ComparedProject, env = {}): Promise<string> {
    const result = await runCommand(argv, { cwd, env: { ...node.env, ...env } })
    assert.equal(result.exitCode, 0, describeResult(result))
    return result.stderr
  }

  test('a compile reads the files that proot shows, and is not stored', async () => {
    const at = await cachedProject()
    await at.expect(COMPILE, 'untouched untouched', { prefix: ['proot', '-b', `${at.cwd}/next:${at.cwd}/sdk`] })
    await at.expect(COMPILE, 'cache')
  })

  test('a compile gets no hit, unless the tracer is to be ignored', async () => {
    const at = await cachedProject()
    await at.expect(COMPILE, 'cache', { prefix: STRACE, env: { HG_IGNORE_TRACER: 'on' } })
    assert.ok(!sawCompiler())
    const summary = await messagesOf([HGBUILD, 'sh', '-c', `${STRACE.join(' ')} ${COMPILE}`], at)
    assert.match(summary, /1 compile: 1 here \(1 under a tracer\)/)
    assert.ok(sawCompiler())
    const why = await runCommand([join(HGBUILD, '../hg'), 'why', 'a.c'], { cwd: at.cwd, env: node.env })
    assert.match(why.stdout, /HG_IGNORE_TRACER/)
  })

  test('a tracer counts also outside the PID namespace of the compile', async () => {
    const sandbox = ['bwrap', '--dev-bind', '/', '/', '--unshare-pid', '--proc', '/proc']
    const at = await cachedProject()
    await at.expect(COMPILE, 'cache', { prefix: sandbox })
    await messagesOf([...STRACE, ...sandbox, HGBUILD, ...COMPILE.split(' ')], at)
    assert.ok(sawCompiler())
  })

  test('hgbuild says so, and starts no node that would keep the tracer from ending', async () => {
    const at = await cachedProject()
    const HG_HOME = join(root, 'unused')
    for (const env of [{}, { HG_HOME }]) {
      assert.match(await messagesOf([...STRACE, HGBUILD, 'sh', '-c', COMPILE], at, env), /runs under a tracer/)
      assert.ok(sawCompiler())
    }
    await messagesOf([...STRACE, HGBUILD, ...COMPILE.split(' ')], at, { HG_HOME })
    assert.ok(sawCompiler())
    assert.ok(!existsSync(join(HG_HOME, 'agent.sock')))
  })

  test('our own observer does not count', async () => {
    const observe = [join(HGBUILD, '../../dist/observe'), join(root, 'log'), '']
    const messages = await messagesOf([...observe, HGBUILD, '-v', ...COMPILE.split(' ')], await cachedProject())
    assert.match(messages, /^\[cache local\]/)
  })
})
