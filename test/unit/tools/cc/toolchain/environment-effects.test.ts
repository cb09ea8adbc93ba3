import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sha256 } from '../../../../../src/base/data/digest.ts'
import { HARMLESS_VALUES_MAX } from '../../../../../src/base/limits/limits.ts'
import { Queries } from '../../../../../src/toolchain/queries.ts'
import type { ToolchainId } from '../../../../../src/toolchain/toolchain.ts'
import type { ToolchainProcesses } from '../../../../../src/toolchain/toolchain-process.ts'
import { parseInvocation } from '../../../../../src/tools/cc/calls/parse-invocation.ts'
import { Drivers } from '../../../../../src/tools/cc/toolchain/drivers.ts'
import { environmentFacts } from '../../../../../src/tools/cc/toolchain/environment-effects.ts'
import { ImplicitOptions } from '../../../../../src/tools/cc/toolchain/implicit-options.ts'

type Variables = Readonly<Record<string, string>>

const FILES = { read: () => undefined, mayBeReplaced: () => true, exists: () => false }
const TOOLCHAIN = { id: sha256('clang') as ToolchainId, driver: '/bin/clang', target: 'x86_64-linux-gnu' }
const UNRELATED = Object.fromEntries(Array.from({ length: 40 }, (_, at) => [`OTHER_${at}`, 'x']))

/** A driver that gives its frontend the arguments that `added` derives from the environment. */
function driver(added: (env: Variables) => string | false | undefined) {
  const machine = { runs: 0, answers: true }
  const processes: ToolchainProcesses = {
    ask: async (_, { cwd, env }) => {
      machine.runs += 1
      const stderr = ` clang -cc1 -fdebug-compilation-dir=${cwd} ${added(env) || ''} -o /tmp/cc${100_000 + machine.runs}.bc`
      return machine.answers ? { exitCode: 0, stdout: '', stderr } : undefined
    },
  }
  const clock = { now: () => 0, wallTime: () => 0 }
  const queries = new Queries({ clock, processes })
  const options = new ImplicitOptions({ clock, queries, files: FILES, drivers: new Drivers({ clock, queries }) })
  /** The facts of the compile's key, or why it runs untouched. */
  const compile = async (variables: Variables, cwd = '/work', ...more: readonly string[]) => {
    const env = new Map(Object.entries({ ...variables, ...UNRELATED }))
    const args = [...more, '-c', 'a.c']
    const call = {
      family: 'clang',
      toolchain: TOOLCHAIN,
      compiler: '/bin/clang',
      tool: 'clang',
      args,
      cwd,
      env,
    } as const
    const parsed = parseInvocation(call, FILES)
    assert(parsed.kind === 'compile')
    const invocation = await options.withInputs(call, parsed)
    return invocation.kind === 'compile'
      ? environmentFacts(invocation).join()
      : `${invocation.reason}: ${invocation.cause}`
  }
  return { compile, machine }
}

test('an environment without effect adds nothing to the key, and is tried once a build for all directories and macros', async () => {
  const { compile, machine } = driver(() => undefined)
  assert.equal(await compile({ PWD: '/work', HG_BUILD: '1' }), '')
  assert.equal(await compile({ PWD: '/other', HG_BUILD: '1' }, '/other', '-DX', '-Iinclude', '-Wall'), '')
  assert.equal(machine.runs, 2)
  assert.equal(await compile({ PWD: '/work', HG_BUILD: '2' }), '')
  assert.equal(machine.runs, 3)
})

test('include directories that a variable adds are part of the key', async () => {
  const { compile } = driver(({ SDK }) => SDK && `-internal-isystem ${SDK}`)
  assert.equal(await compile({ SDK: '' }), '')
  assert.match(await compile({ SDK: '/sdk/.one' }), /\/sdk\/\.one/)
  assert.match(await compile({ SDK: '/sdk/.two' }), /\/sdk\/\.two/)
  assert.equal(await compile({ SDK: 'relative' }), 'environment: SDK')
})

test('any other effect leaves the call untouched, and names the variable', async () => {
  const { compile } = driver(({ MORE }) => MORE)
  assert.equal(await compile({ A: '1', MORE: '-include x.h', B: '2' }), 'environment: MORE')
})

test('variables that have an effect only together are found, although each was harmless alone', async () => {
  const { compile } = driver(({ CROSS, ROOT }) => CROSS === '1' && ROOT && `-DROOT=${ROOT}`)
  assert.deepEqual([await compile({ CROSS: '1' }), await compile({ CROSS: '0', ROOT: '/r' })], ['', ''])
  assert.equal(await compile({ CROSS: '1', A: '', B: '', ROOT: '/r' }), 'environment: CROSS, ROOT')
})

test('a variable that changes with every call soon costs no more runs', async () => {
  const { compile, machine } = driver(() => undefined)
  for (let call = 0; call < 100; call += 1) await compile({ MAKEFLAGS: `obj=dir/${call}` })
  assert.equal(machine.runs, HARMLESS_VALUES_MAX + 2)
})

test('a path is tried however many others had no effect', async () => {
  const { compile } = driver(({ SDK }) => SDK === '/real' && '-isysroot /real')
  for (let call = 0; call < 2 * HARMLESS_VALUES_MAX; call += 1) await compile({ SDK: `/missing/${call}` })
  assert.match(await compile({ SDK: '/real' }), /\/real/)
})

test("a change of the machine is not taken for the environment's effect", async () => {
  let version = 12
  const { compile } = driver(() => `-internal-isystem /gcc/${version}`)
  await compile({})
  version += 1
  assert.equal(await compile({ NEW: '1' }), '')
})

test('a call runs untouched if the driver does not answer, and the next one asks again', async () => {
  const { compile, machine } = driver(() => undefined)
  machine.answers = false
  assert.match(await compile({}), /^host-specific/)
  machine.answers = true
  assert.equal(await compile({}), '')
})
