import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, suite, test } from 'node:test'
import { systemClock as clock } from '../../src/base/clock.ts'
import { sha256 } from '../../src/base/data/digest.ts'
import type { RemoteCompile } from '../../src/execution/remote/remote-compile.ts'
import { disk } from '../../src/inputs/reads.ts'
import { decompress } from '../../src/protocols/compression.ts'
import type { PeerId } from '../../src/protocols/mesh.ts'
import { Queries } from '../../src/toolchain/queries.ts'
import type { ToolchainId } from '../../src/toolchain/toolchain.ts'
import { toolchainProcesses as processes } from '../../src/toolchain/toolchain-process.ts'
import { driverQueries } from '../../src/tools/cc/compatible/driver-defaults.ts'
import type { CompileNeeds } from '../../src/tools/cc/compatible/options.ts'
import { probeRunner } from '../../src/tools/cc/compatible/run-probe.ts'
import { Drivers } from '../../src/tools/cc/toolchain/drivers.ts'
import { programsMissing } from '../lab/support.ts'
import { MAC_TOOLS, macToolsMissing } from '../setup/mac-tools.ts'

interface Case extends Partial<CompileNeeds> {
  readonly client?: string
  /** Options that make the peer's compiler behave differently. */
  readonly quirk?: readonly string[]
}

const CLANG = '/usr/bin/clang-19'
const MAC = join(MAC_TOOLS, 'bin/cc')

const CASES: readonly (readonly [what: string, probe: Case, result: RegExp])[] = [
  ['the same behaviour passes for C', {}, /^passed$/],
  ['the same behaviour passes for C++', { language: 'c++' }, /^passed$/],
  ['another struct layout', { quirk: ['-fshort-enums'] }, /^peer: .* of struct layout$/],
  ['other bit-fields', { quirk: ['-mms-bitfields'] }, /^peer: .* of bit-fields$/],
  ['other thread-local storage', { quirk: ['-femulated-tls'] }, /^peer: does not link: \S/],
  ['another class layout', { language: 'c++', quirk: ['-fclang-abi-compat=14'] }, /^peer: .* of class layout$/],
  [
    'destructors that do not run for an exception',
    { language: 'c++', quirk: ['-fignore-exceptions'] },
    /^peer: (?:does not run|.* of exceptions)$/,
  ],
  ['a compiler that fails', { quirk: ['-mno-such'] }, /^peer: does not compile: .*-mno-such/],
  ['bitcode that the linker reads', { lto: 'thin' }, /^passed$/],
  ['bitcode that the linker cannot read', { lto: 'full', quirk: ['-S'] }, /^peer: does not link/],
  ['a target whose programs cannot run here', { client: MAC }, /^client: does not run$/],
  ['a client without a C++ library', { client: MAC, language: 'c++' }, /^client: does not compile/],
]

suite('probes of a compatible compiler', { skip: programsMissing('clang-19') || macToolsMissing() }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'hg-probes-'))
  after(() => rmSync(folder, { recursive: true, force: true }))

  for (const [what, { client = CLANG, quirk = [], language = 'c', lto = 'none' }, expected] of CASES) {
    test(what, async () => {
      const scratchParent = mkdtempSync(join(folder, 'client-'))
      const runProbe = probeRunner({
        clock,
        processes,
        files: disk,
        driverQueries: driverQueries(new Drivers({ clock, queries: new Queries({ clock }) })),
        privacy: { marksFiles: () => false },
        compileOn: worker(mkdtempSync(join(folder, 'worker-')), CLANG, quirk),
        scratchParent,
      })
      const theirs = { id: sha256('theirs') as ToolchainId, version: 'clang 19.1.7', target: 'x86_64-linux-gnu' }
      const toolchain = { ...theirs, id: sha256(client) as ToolchainId, family: 'clang', driver: client } as const
      const env = new Map([['PATH', '/usr/bin:/bin']])
      const own = { toolchain, compiler: client, targetArgs: [], cwd: folder, env }
      const probe = { client: own, peer: 'peer' as PeerId, theirs, llvmMajor: 19, language, lto }
      const failure = await runProbe(probe, new AbortController().signal)
      assert.match(failure === undefined ? 'passed' : `${failure.fault}: ${failure.why}`, expected)
      assert.deepEqual(readdirSync(scratchParent), [])
    })
  }
})

/** Runs a request in `cwd`, with more options. */
function worker(cwd: string, compiler: string, quirk: readonly string[]): RemoteCompile {
  return async (_, { args, outputs }, shipment) => {
    assert(shipment.kind === 'text')
    writeFileSync(join(cwd, shipment.path), await decompress(shipment.packed, shipment.bytes))
    const { status, stdout, stderr } = spawnSync(compiler, [...args, ...quirk], { cwd })
    // A warning about the command itself would send every compile of a build back to the client.
    if (quirk.length === 0) assert.equal(stderr.toString(), '')
    const written = outputs.filter((name) => existsSync(join(cwd, name)))
    return {
      exitCode: status ?? undefined,
      signal: undefined,
      stdout,
      stderr,
      outputs: new Map(written.map((name) => [name, readFileSync(join(cwd, name))])),
      usage: { userMs: 0, systemMs: 0, wallMs: 0, maxRssBytes: 0 },
      queuedMs: 0,
      sandboxMs: 0,
      cached: false,
      kept: false,
    }
  }
}
