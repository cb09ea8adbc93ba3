import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Slots } from '../../../../../src/base/async/slots.ts'
import { nextTurn } from '../../../../../src/base/clock.ts'
import { silentLog } from '../../../../../src/base/log.ts'
import { ownBuffers } from '../../../../../src/node/machine/spare-memory.ts'
import { Queries } from '../../../../../src/toolchain/queries.ts'
import { switchesPreprocessorWarnings } from '../../../../../src/tools/cc/grouped/diagnostic-pragmas.ts'
import { GroupOutput } from '../../../../../src/tools/cc/grouped/group-output.ts'
import { GroupVerdicts } from '../../../../../src/tools/cc/grouped/group-verdicts.ts'
import { PreprocessorGroups } from '../../../../../src/tools/cc/grouped/preprocessor-groups.ts'
import { fakePreprocessor } from '../../../../sim/builds/fake-preprocessor.ts'
import { SimClock } from '../../../../sim/clock.ts'
import { SimRandom } from '../../../../sim/random.ts'
import { GCC } from '../../../worker/worker-rig.ts'

test("a group's output is split alike however it arrives", () => {
  for (let seed = 0; seed < 300; seed += 1) {
    const random = new SimRandom(seed)
    const some = (pieces: string[]) => Array.from({ length: random.integer(1, 6) }, () => random.pick(pieces)).join('')
    const sources = Array.from({ length: random.integer(1, 5) }, () => ({
      text: Buffer.from(some(['text', '\n', '\\\n', '`en', '`end', '\n}\n'])),
      rule: some([' a.h', ' \\\n  b\\ c.h']),
      stderr: some(['digraph {\n', '  node;\n']),
    }))
    const printed = sources.map(({ text, rule }, at) => {
      const rules = `\`end:${rule}\n${'`end: old.c \\\n  old.h\n'.repeat(at)}`
      return seed % 2 === 0 ? text + rules : rules + text
    })
    const left = { stdout: printed.join(''), stderr: sources.map(({ stderr }) => `${stderr}}\n`).join('') }
    const output = new GroupOutput('`end')
    const split = []
    while (left.stdout + left.stderr !== '') {
      const [stream, length] = [random.pick(['stdout', 'stderr'] as const), random.pick([1, 2, 7, 50])]
      split.push(...output.push(stream, Buffer.from(left[stream].slice(0, length))))
      left[stream] = left[stream].slice(length)
    }
    assert.deepEqual([...split, ...output.end()], sources, `seed ${seed}`)
  }
})

test("a pragma counts as switching the preprocessor's warnings unless it is known not to", () => {
  const switches = (line: string) => switchesPreprocessorWarnings(Buffer.from(`#pragma once\n# pragma ${line}\n`))
  for (const line of ['GCC diagnostic pop', 'clang diagnostic ignored "-Wformat" /* why */', 'pack(1)'])
    assert.equal(switches(line), false, line)
  for (const line of ['GCC diagnostic error "-Wundef"', 'GCC \\', 'GCC diagnostic ignored "-Wcomma" "nd"', '/**/ GCC'])
    assert.equal(switches(line), true, line)
  assert.equal(switches('GCC diag\\\nnostic ignored "-Wundef"'), true)
})

test('each text arrives when it is complete, and a source that the build asks for does not wait behind others', async () => {
  const clock = new SimClock()
  const runInNode = fakePreprocessor({
    work: (source) => clock.sleep(source === undefined ? 50 : 10).then(() => 1),
    inGroup: (source) => (source === 'c' ? { diagnostics: 'warning\n' } : {}),
  })
  const groups = new PreprocessorGroups({
    queries: new Queries({ clock }),
    clock,
    log: silentLog,
    random: new SimRandom(1),
    lightSlots: new Slots(2),
    runInNode,
  })
  const command = { argv: ['clang'], cwd: '/', env: [], listsSystemHeaders: false }
  const results = [...'abcdef'].map(async (source) => {
    const asked = clock.sleep('bf'.includes(source) ? 105 : 900)
    const text = await groups.preprocess(
      { source, command, asked, toolchain: '', dependency: undefined },
      new AbortController().signal,
    )
    return `${text ? 'text' : 'alone'} ${clock.now()}`
  })
  await clock.run(1_000)
  assert.deepEqual(await Promise.all(results), [
    'text 110',
    'text 120',
    'alone 130',
    'text 190',
    'text 200',
    'alone 105',
  ])
})

test('a text is not kept in memory until the build asks for its source', async () => {
  const clock = new SimClock()
  const runInNode = fakePreprocessor({ work: () => clock.sleep(10).then(() => 1) })
  const groups = new PreprocessorGroups({
    queries: new Queries({ clock }),
    clock,
    log: silentLog,
    random: new SimRandom(1),
    lightSlots: new Slots(2),
    runInNode,
  })
  const command = { argv: ['clang'], cwd: '/', env: [], listsSystemHeaders: false }
  const asked = Promise.withResolvers<void>()
  const results = [...'abc'].map(async (source) => {
    const request = { source, command, asked: asked.promise, toolchain: '', dependency: undefined }
    const grouped = await groups.preprocess(request, new AbortController().signal)
    return new WeakRef(grouped?.text ?? assert.fail(`${source} was not grouped`))
  })
  await clock.run(1_000)
  const texts = await Promise.all(results)
  await nextTurn()
  ownBuffers.collect('major')
  assert.deepEqual(
    texts.flatMap((text) => text.deref() ?? []),
    [],
  )
  asked.resolve()
})

test('a compiler gets groups once its probe has passed, and none after a difference, even after a restart', async () => {
  const clock = new SimClock()
  const saved: Uint8Array[] = []
  const file = { read: () => saved.at(-1), write: async (bytes: Uint8Array) => void saved.push(bytes) }
  const start = () => new GroupVerdicts({ clock, log: silentLog, file, probe: async () => undefined })
  const preprocessor = { toolchain: GCC, compiler: 'cc', mode: [], env: [] }
  assert.equal(start().allows(preprocessor), false)
  await clock.run(5_000)
  const verdicts = start()
  assert.equal(verdicts.allows(preprocessor), true)
  verdicts.reject(GCC, 'it differed')
  await verdicts.stop()
  assert.deepEqual(
    [start().allows(preprocessor), await start().whyNot({ ...preprocessor, mode: ['other'] })],
    [false, 'it differed'],
  )
})
