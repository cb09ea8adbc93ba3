import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NO_PATHS, pathsIn } from '../../../../src/cache/inputs/input-check.ts'
import type { Candidate } from '../../../../src/look-ahead/speculation/candidate.ts'
import { planGuess } from '../../../../src/look-ahead/speculation/early-compile.ts'
import { IdleCores, type IdleCoresComponents } from '../../../../src/look-ahead/speculation/idle-cores.ts'
import { canGuessLocally, guessLocally } from '../../../../src/look-ahead/speculation/local-guess.ts'
import { agentBench, COMPILE, compiled } from '../../agent/agent-rig.ts'
import { FakeLauncher } from '../../agent/fake-launcher.ts'
import { TREE } from '../../scheduler/main-tree.ts'
import { GCC } from '../../worker/worker-rig.ts'
import { POSIX } from './project-files.ts'

const SOURCE = '/home/ada/project/main.c'
const { signal } = new AbortController()

async function planned({ family = 'clang' as typeof GCC.family, options = [] as string[], env = [] as string[] }) {
  const files = pathsIn('/', [SOURCE])
  const { components, treeFiles } = agentBench({ tree: { ...TREE, inputs: () => ({ ...NO_PATHS, files }) } })
  treeFiles.write(SOURCE, '')
  Object.assign(components.toolchains, { byDriver: async () => ({ ...GCC, family }) })
  const job = await planGuess(components, new FakeLauncher([...options, ...COMPILE], env).hello, { cancelled: signal })
  assert.ok(job)
  return { components, job, treeFiles }
}

test('a compile is guessed locally only if it will list every file, and may run on this machine', POSIX, async () => {
  const calls = [{}, { family: 'gcc' as const }, { options: ['-MMD'] }, { env: ['HG_FALLBACK=off'] }]
  const allowed = await Promise.all(calls.map(async (call) => canGuessLocally((await planned(call)).job)))
  assert.deepEqual(allowed, [true, false, false, false])
})

test('an idle core needs the option, enough memory, and for gcc watched directories', POSIX, async () => {
  const fits = async (call: Parameters<typeof planned>[0], spareBytes: number) => {
    const { components, job } = await planned(call)
    const { size } = job.action
    const usableMemoryBytes = () => components.memory.estimate(size) + spareBytes
    const cores = new IdleCores({ ...components, usableMemoryBytes } as unknown as IdleCoresComponents)
    return cores.fitting([{ size, like: { job } } as unknown as Candidate]).length === 1
  }
  const env = ['HG_ALL_CORES=on']
  const answers = [fits({ env }, 0), fits({}, 0), fits({ env }, -1), fits({ env, family: 'gcc' }, 0)]
  assert.deepEqual(await Promise.all(answers), [true, false, false, false])
})

for (const [story, rule, isValid, isUsed] of [
  ['is used if it read only scanned files', 'main.o: \\\n main.c\nmain.h:\n', true, true],
  ['is not used if it read a header that came and went', 'main.o: main.c \\\n gone.h\n', true, false],
  ['is not used if it listed nothing', '', true, false],
  ['is not used if an input changed meanwhile', 'main.o: main.c\n', false, false],
] as const) {
  test(`a local guess ${story}`, POSIX, async () => {
    const { components, job, treeFiles } = await planned({})
    if (!isValid) treeFiles.remove(SOURCE)
    const produced = {
      result: compiled(),
      exitCode: 0,
      format: undefined,
      readFrom: 'files',
      inputList: Buffer.from(rule),
    } as const
    const result = await guessLocally({ ...components, compileInPlace: async () => produced }, job, signal)
    assert.deepEqual([result === produced, components.localSlots.used], [isUsed, 0])
  })
}
