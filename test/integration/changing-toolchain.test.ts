import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { copyFileSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { silentLog } from '../../src/base/log.ts'
import { type ToolchainProcesses, toolchainProcesses } from '../../src/toolchain/toolchain-process.ts'
import { ToolchainRegistry } from '../../src/toolchain/toolchain-registry.ts'
import { kindOf } from '../../src/tools/registry.ts'
import { programsMissing } from '../lab/support.ts'

const skip = (process.platform !== 'linux' && 'needs Linux') || programsMissing('gcc')

test('a gcc that changes during one query gets its usual identity, or none', { skip }, async (t) => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-changing-')))
  t.after(() => rmSync(root, { recursive: true }))
  // A copy of the driver looks for its files relative to itself.
  const gcc = join(root, 'usr/bin/gcc')
  const installed = execFileSync('/usr/bin/gcc', ['-print-prog-name=cc1'], { encoding: 'utf8' }).trim()
  const cc1 = join(root, relative('/', installed))
  for (const file of [gcc, cc1]) mkdirSync(dirname(file), { recursive: true })
  copyFileSync('/usr/bin/gcc', gcc)
  symlinkSync(installed, cc1)

  async function identify(ask: ToolchainProcesses['ask']) {
    const registry = new ToolchainRegistry(
      { kindOf, clock: systemClock, log: silentLog, processes: { ask } },
      { cacheFile: join(mkdtempSync(join(root, 'state-')), 'known.json') },
    )
    await registry.byDriver(gcc)
    await registry.flush()
    return registry.all()[0]?.id
  }

  /** `change` returns the function that undoes it. */
  function identifyDuring(option: string, change: () => () => void) {
    const pending = [change]
    return identify((argv, init) => {
      const undo = argv.includes(option) ? pending.pop()?.() : undefined
      return toolchainProcesses.ask(argv, init).finally(undo)
    })
  }

  const usual = (await identify(toolchainProcesses.ask)) ?? assert.fail('gcc is identified')

  await t.test('cc1 is missing', async () => {
    const id = await identifyDuring('-print-prog-name=cc1', () => {
      rmSync(cc1)
      return () => symlinkSync(installed, cc1)
    })
    assert.equal(id, usual)
  })

  await t.test('another assembler is found', async () => {
    const assembler = join(dirname(cc1), 'as')
    const id = await identifyDuring('-print-prog-name=as', () => {
      symlinkSync('/bin/true', assembler)
      return () => rmSync(assembler)
    })
    assert.equal(id, usual)
  })

  for (const option of ['-print-prog-name=cc1', '-print-search-dirs']) {
    await t.test(`${option} fails`, async () => {
      const failing = (argv: readonly string[]) => (argv.includes(option) ? [...argv, '-specs=missing'] : argv)
      assert.equal(await identify((argv, init) => toolchainProcesses.ask(failing(argv), init)), undefined)
    })
  }
})
