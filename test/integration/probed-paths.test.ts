import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { sha256 } from '../../src/base/data/digest.ts'
import { systemSyncFiles } from '../../src/base/files/system-sync-files.ts'
import { systemRandom as random } from '../../src/base/random.ts'
import type { Call } from '../../src/execution/calls/call.ts'
import { createRunInNode } from '../../src/execution/serving/run-in-node.ts'
import { PathTable } from '../../src/inputs/path-table.ts'
import { disk } from '../../src/inputs/reads.ts'
import { Queries } from '../../src/toolchain/queries.ts'
import type { AnyToolchain, CompilerFamily, ToolchainId } from '../../src/toolchain/toolchain.ts'
import { type ToolchainProcesses, toolchainProcesses } from '../../src/toolchain/toolchain-process.ts'
import { parseInvocation } from '../../src/tools/cc/calls/parse-invocation.ts'
import { driverQueries } from '../../src/tools/cc/compatible/driver-defaults.ts'
import { SearchPaths } from '../../src/tools/cc/includes/search-paths.ts'
import { LinkClosures } from '../../src/tools/cc/links/link-closure.ts'
import { ltoCompilerDigest } from '../../src/tools/cc/lto/lto-compilers.ts'
import { baselineOf } from '../../src/tools/cc/observed/baseline.ts'
import type { CcObserving } from '../../src/tools/cc/observed/components.ts'
import { withConfigOptions } from '../../src/tools/cc/toolchain/config-options.ts'
import { driverDecision } from '../../src/tools/cc/toolchain/driver-decision.ts'
import { Drivers, dryRunOf } from '../../src/tools/cc/toolchain/drivers.ts'
import { EnvironmentEffects } from '../../src/tools/cc/toolchain/environment-effects.ts'
import { withoutIdlePrefixes } from '../../src/tools/cc/toolchain/implicit-options.ts'
import { addedFlags } from '../../src/tools/cc/toolchain/linked-compiles.ts'
import { NativeTuning } from '../../src/tools/cc/toolchain/native-tuning.ts'
import { withoutSpecsFiles } from '../../src/tools/cc/toolchain/specs-files.ts'
import { parseNvccCommand } from '../../src/tools/nvcc/nvcc-command.ts'
import { askForDryRun } from '../../src/tools/nvcc/nvcc-queries.ts'
import type { ObservedCommand } from '../../src/tools/shared/observed/observed-command.ts'
import { filesSettle } from '../lab/file-time.ts'
import { programsMissing } from '../lab/support.ts'
import { NVCC } from '../setup/cuda-toolkit.ts'

const DIST = join(import.meta.dirname, '../../dist')
const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-probed-')))
const cwd = join(root, 'project')
const env = new Map([['PATH', '/usr/bin:/bin']])
const COMPILERS = { gcc: '/usr/bin/gcc', clang: '/usr/bin/clang-19' }

before(async () => {
  mkdirSync(cwd)
  const files = { 'a.c': 'int a;\n', 'a.cfg': '-O2\n', 'a.specs': '*link:\n+ -s\n' }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text)
  await filesSettle()
})
after(() => rmSync(root, { recursive: true }))

/** Components whose compilers look for the path `probed`, and do not report that. */
function setUp(probed: string) {
  const machine = { runs: 0 }
  // No answer expires by this clock.
  const clock = { ...systemClock, now: () => 0 }
  const table = new PathTable({ files: systemSyncFiles(), clock: systemClock })
  const processes: ToolchainProcesses = {
    ask(argv, init) {
      machine.runs += 1
      return toolchainProcesses.ask(['/bin/sh', '-c', `test -e ${probed}; exec "$@"`, 'sh', ...argv], init)
    },
  }
  const runInNode: CcObserving['runInNode'] = (argv, ...rest) => {
    machine.runs += 1
    return createRunInNode({ clock })([...argv, `-I${probed}`], ...rest)
  }
  const queries = new Queries({ clock, processes, observer: { directory: DIST, logDirectory: root, random, table } })
  const drivers = new Drivers({ clock, queries })
  return { machine, clock, table, processes, runInNode, queries, drivers, files: disk }
}

function callOf(family: CompilerFamily, ...options: readonly string[]) {
  const compiler = COMPILERS[family]
  const toolchain = { id: sha256(family) as ToolchainId, family, driver: compiler, target: 'x86_64-linux-gnu' }
  return { family, toolchain, compiler, tool: family, args: [...options, '-c', 'a.c'], cwd, env }
}

const [GCC, CLANG] = [callOf('gcc'), callOf('clang')]
const invocation = parseInvocation(CLANG, disk)
assert(invocation.kind === 'compile')
const asCall = (compiler: string) =>
  ({ hello: { compiler, cwd, env: ['PATH=/usr/bin'] }, env, began: {} }) as unknown as Call

/** Each kind of query that depends on more than its key. Each must give an answer. */
const KINDS: Readonly<Record<string, (components: ReturnType<typeof setUp>) => () => unknown>> = {
  'dry run': (components) => () => components.drivers.run(GCC, { args: dryRunOf([], 'c') }),
  configuration: (components) => () => withConfigOptions(components, callOf('clang', `--config=${cwd}/a.cfg`)),
  'specs files': (components) => () => withoutSpecsFiles(components, callOf('gcc', `-specs=${cwd}/a.specs`)),
  prefixes: (components) => () => withoutIdlePrefixes(components, callOf('gcc', `-B${root}/absent/`)),
  native: (components) => () => new NativeTuning(components).concrete(callOf('gcc', '-march=native')),
  decision: (components) => () => driverDecision(components.drivers, { ...CLANG, invocation, target: undefined }),
  defaults: (components) => () => driverQueries(components.drivers).defaults({ ...CLANG, invocation }),
  environment: (components) => () => new EnvironmentEffects(components).of(CLANG, invocation),
  lto1: (components) => () => ltoCompilerDigest(components, GCC.toolchain),
  'linked compile': (components) => () =>
    addedFlags(components.queries, { ...GCC, args: ['a.c'], compiles: [{ source: 'a.c', args: GCC.args }] }),
  'search path'({ table, ...components }) {
    const paths = new SearchPaths({ ...components, files: table })
    const query = { ...GCC, toolchain: GCC.toolchain.id, driver: GCC.compiler, language: 'c', options: [] } as const
    return () => paths.find({ ...query, pass: table.passes.begin() })
  },
  'linker command'({ table, ...components }) {
    const closures = new LinkClosures({ ...components, files: table })
    const query = { ...GCC, toolchain: GCC.toolchain.id, invocation: { args: ['a.c'], source: 'a.c' } }
    return () => closures.find({ ...query, pass: table.passes.begin() })
  },
  baseline(components) {
    const observing = { ...components, temporaryFolder: root, observerDirectory: DIST } as unknown as CcObserving
    const command = { ...GCC, call: asCall(GCC.compiler), outputs: [], mayStart: () => true }
    return () => baselineOf(observing, command as unknown as ObservedCommand, ['-c', '-x', 'c', '/dev/null'])
  },
  nvcc(components) {
    const command = parseNvccCommand(['-c', 'a.cu'], { env, read: () => undefined })
    assert('modes' in command)
    const checked = { toolchain: {} as AnyToolchain, command, keyed: [] }
    return () => askForDryRun({ ...components, scratchFolder: root }, asCall(NVCC), checked)
  },
}

for (const [at, [kind, prepare]] of Object.entries(KINDS).entries()) {
  const skip = programsMissing('gcc', 'clang-19') || (kind === 'nvcc' && !existsSync(NVCC) && 'needs nvcc')
  test(`the query "${kind}" is repeated when a probed path changes, and only then`, { skip }, async () => {
    const probed = join(root, `probed-${at}`)
    const components = setUp(probed)
    const ask = prepare(components)
    const startsCompiler = async () => {
      const before = components.machine.runs
      assert.notEqual(await ask(), undefined)
      return components.machine.runs > before
    }
    const [first, unchanged] = [await startsCompiler(), await startsCompiler()]
    mkdirSync(probed)
    const [changed, afterwards] = [await startsCompiler(), await startsCompiler()]
    assert.deepEqual(
      { first, unchanged, changed, afterwards },
      { first: true, unchanged: false, changed: true, afterwards: false },
    )
  })
}
