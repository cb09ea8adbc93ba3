import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { SyncFiles } from '../../../../src/base/files/sync-files.ts'
import type { RunnableToolchain } from '../../../../src/contract/worker-rules.ts'
import type { CompileRequest } from '../../../../src/protocols/compile.ts'
import { parseDeviceStep } from '../../../../src/tools/nvcc/steps/device-step.ts'
import { nvccRules } from '../../../../src/tools/nvcc/steps/step-rules.ts'
import { SimRandom } from '../../../sim/random.ts'

const PTXAS = 'ptxas -arch=sm_80 -m64 /tmp/a.ptx -o /tmp/a.cubin'.split(' ')
const CICC = 'cicc --c++17 --simt-only -arch compute_80 --module_id_file_name /tmp/id /tmp/a.ii -o /tmp/a.ptx'.split(
  ' ',
)

function refusalOf(changes: Partial<CompileRequest>, paths = ['/tmp/a.ptx']) {
  const request = { args: PTXAS, env: [], outputs: ['/tmp/a.cubin'], input: { kind: 'tree' }, ...changes }
  const tree = { files: paths.map((path) => ({ path })), folders: [] }
  return nvccRules(() => []).refusal(request as CompileRequest, {} as RunnableToolchain, tree, {} as SyncFiles)
}

test('a step names its inputs and outputs', () => {
  const { inputs, outputs, architecture } = parseDeviceStep(CICC) ?? assert.fail()
  assert.deepEqual([inputs, outputs, architecture], [['/tmp/a.ii', '/tmp/id'], ['/tmp/a.ptx'], 'compute_80'])
})

test('a worker refuses other programs, options, variables and files', () => {
  assert.equal(refusalOf({}), undefined)
  const added = ['-g', '--options-file', '@x', 'a.ptx', '/tmp/b.ptx', 'constructor', '-o']
  for (const changes of [
    ...['nvcc', '../sh', 'fatbinary'].map((program) => ({ args: PTXAS.with(0, program) })),
    ...added.map((arg) => ({ args: [...PTXAS, arg] })),
    { args: PTXAS.with(-1, '/tmp/../a.cubin'), outputs: ['/tmp/../a.cubin'] },
    { env: ['LD_PRELOAD=/tmp/a.ptx'] },
    { outputs: ['/tmp/other'] },
  ])
    assert.equal(refusalOf(changes), 'arguments-refused', JSON.stringify(changes))
  assert.equal(refusalOf({}, ['/tmp/a.ptx', '/tmp/more']), 'arguments-refused')
  assert.equal(refusalOf({}, []), 'arguments-refused')
})

test('a step with a random change has no file that it does not list, and no unknown option', () => {
  const words = [...CICC, '/etc/x', '-g', '--gen_module_id_file', '-olto', '', '@x']
  for (let seed = 1; seed <= 500; seed += 1) {
    const random = new SimRandom(seed)
    const added = [0, 1].map(() => words[random.integer(0, words.length - 1)] ?? '')
    const args = CICC.toSpliced(random.integer(1, CICC.length), random.integer(0, 2), ...added)
    const step = parseDeviceStep(args)
    if (step === undefined) continue
    const paths = args.filter((arg) => arg.startsWith('/'))
    assert.deepEqual([...step.inputs, ...step.outputs].sort(), paths.sort(), `seed ${seed}`)
    assert(!args.some((arg) => ['-g', '--gen_module_id_file', '', '@x'].includes(arg)), `seed ${seed}`)
  }
})
