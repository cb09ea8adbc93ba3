import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sha256 } from '../../../../../src/base/data/digest.ts'
import { Queries } from '../../../../../src/toolchain/queries.ts'
import type { ToolchainId } from '../../../../../src/toolchain/toolchain.ts'
import { addedFlags } from '../../../../../src/tools/cc/toolchain/linked-compiles.ts'

/** A driver that prints its commands like g++, and gives the compiler `whenLinking` if the call links. */
function driver(whenLinking: string) {
  let questions = 0
  const ask = async (argv: readonly string[]) => {
    const links = !argv.includes('-c')
    const flags = [...(links ? [whenLinking] : []), ...argv.filter((word) => word.startsWith('-f'))].join(' ')
    const assembly = `/tmp/cc${String(++questions).padStart(6, 'a')}.s`
    const compile = ` /gcc/cc1plus ${argv.find((word) => word.endsWith('.cc'))} ${links ? '-dumpdir p-' : ''} ${flags} -o ${assembly}`
    const stderr = ['Target: x86_64', compile, ` as -o ${questions}.o ${assembly}`, links ? ' /gcc/collect2' : '']
    return { exitCode: 0, stdout: '', stderr: stderr.join('\n') }
  }
  const queries = new Queries({ clock: { now: () => 0, wallTime: () => 0 }, processes: { ask } })
  const added = (source: string) =>
    addedFlags(queries, {
      toolchain: { id: sha256('g++') as ToolchainId },
      compiler: 'g++',
      args: ['-fPIC', source, '-o', `${source}.out`],
      cwd: '/w',
      env: new Map(),
      compiles: [{ source, args: ['-c', '-fPIC', source, '-o', 'a.o'] }],
    })
  return { added, questions: () => questions }
}

test('a compile needs nothing more if only the names of outputs differ, and the driver is asked once', async () => {
  const { added, questions } = driver('')
  assert.deepEqual([await added('a.cc'), await added('b.cc'), questions()], [{ flags: [] }, { flags: [] }, 2])
})

test('calls that arrive together share one query', async () => {
  const { added, questions } = driver('')
  assert.deepEqual(
    [await Promise.all([added('a.cc'), added('b.cc')]), questions()],
    [[{ flags: [] }, { flags: [] }], 2],
  )
})

test('a compile gets the flag that the driver adds when it links, in the same place', async () => {
  assert.deepEqual(await driver('"-foffload-options=-l_GCC_m"').added('a.cc'), {
    flags: ['-foffload-options=-l_GCC_m'],
    before: '-fPIC',
  })
})

test('a call is not split if the driver adds anything else', async () => {
  assert.equal(await driver('-DLINKED').added('a.cc'), undefined)
})

test('a flag may name a library with a plus sign, as g++ 16 does', async () => {
  const added = await driver('"-foffload-options=-l_GCC_stdc++"').added('a.cc')
  assert.deepEqual(added?.flags, ['-foffload-options=-l_GCC_stdc++'])
})
