import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { systemClock } from '../../../../src/base/clock.ts'
import { reportMarkdown, reportText } from '../../../../src/cli/selftest/format-report.ts'
import { type Report, type ReportRow, ROWS } from '../../../../src/cli/selftest/report.ts'
import { withProgress } from '../../../../src/cli/selftest/test-peers.ts'
import { PLAIN } from '../../../../src/cli/terminal/paint.ts'
import type { UnreachedPeer } from '../../../../src/status/unreached.ts'
import { type FakeMesh, type FakePeer, type FakeProbe, selftestIn } from './fake-mesh.ts'

/** One character for each row of a column: `.` passed, `F` failed, `s` skipped. */
function column({ peers }: Report, index = 0): string {
  return ROWS.map((row) => ({ pass: '.', fail: 'F', skip: 's' })[peers[index]?.checks[row].status ?? 'fail']).join('')
}

function explanation({ peers }: Report, row: ReportRow, index = 0): string {
  const cell = peers[index]?.checks[row]
  return cell === undefined || cell.status === 'pass' ? '' : `${cell.reason} / ${cell.remedy}`
}

function unreached(reason: string, name: string | null): UnreachedPeer {
  return { reason, name, version: null, address: '10.0.0.9:9000', problem: `problem of ${reason}`, hint: 'hint' }
}

const NEVER = { lacksCompilerMs: Number.POSITIVE_INFINITY }

const OWNERS_DESK: FakeMesh = {
  self: { os: 'darwin' },
  compiler: 'Apple clang version 17.0.0 (clang-1700.0.13.5)\nTarget: arm64-apple-darwin24.5.0\n',
  peers: [{ name: 'pi', fault: NEVER, latencyMs: 0.62 }],
}

suite('hg selftest with one peer', () => {
  const CASES: readonly (readonly [
    what: string,
    peer: Omit<FakePeer, 'name'>,
    column: string,
    row?: ReportRow,
    says?: RegExp,
  ])[] = [
    ['that works', {}, '..........'],
    [
      'that has just started and is still identifying its compilers',
      { upMs: 0, fault: { lacksCompilerMs: 5_000 } },
      '..........',
    ],
    ['that fetches the compiler for minutes', { fault: { lacksCompilerMs: 200_000, fetches: true } }, '..........'],
    ['whose transfer has stalled', { fault: { ...NEVER, fetches: true } }, '..FF.FFFFF', 'simple', /stopped at 0%/],
    ['joined with --peer', { foundBy: 'address' }, '.s........', 'discovery', /joined with `--peer`/],
    ['that connected by itself', { foundBy: 'inbound' }, '.s........', 'discovery', /does not answer mDNS/],
    ['whose heartbeats have stopped', { fault: 'silent' }, 'F.ssssssss', 'connectivity', /stopped answering/],
    [
      'that the coordinator does not list',
      { fault: 'unlisted' },
      'F.........',
      'connectivity',
      /missing at http:.*\/workers/,
    ],
    ['that sends heartbeats and no results', { fault: 'hangs' }, '..Fsssssss', 'simple', /did not finish/],
    ['without slots', { slots: 0 }, '..ssssssss', 'simple', /--slots 0/],
    ['without memory', { slots: 0, freeMemoryBytes: 1024 ** 2 }, '..FFFFFFFF', 'simple', /1\.0 MiB of free memory/],
    ['whose sandbox is broken', { slots: 0, failing: true }, '..FFFFFFFF', 'many', /`hg doctor` on pi/],
    ['without any compiler', { toolchains: [], fault: NEVER }, '..FFFFFFFF', 'target', /no C compiler.*apt install/],
    [
      'with another build of the compiler',
      { fault: NEVER },
      '..FF.FFFFF',
      'cache',
      /different build of gcc 12\.2\.0 \(aarch64-linux-gnu\)/,
    ],
    [
      'with another processor',
      { arch: 'x64', toolchains: [{ id: 'x', version: 'gcc 12.2.0', target: 'x86_64-linux-gnu' }], fault: NEVER },
      '..FF.FFFFF',
      'simple',
      /apt install gcc-aarch64-linux-gnu g\+\+-aarch64-linux-gnu/,
    ],
    [
      'that returns wrong objects',
      { fault: 'wrong-objects' },
      '..FF.FFF..',
      'large',
      /object of large\.c from pi differs/,
    ],
    [
      'that builds for the wrong processor',
      { fault: 'builds-for-x64' },
      '....F.....',
      'target',
      /not the requested program for Linux arm64/,
    ],
    [
      'whose compiles are masked by the cache',
      { fault: 'always-cached' },
      '..FF.FFF.F',
      'simple',
      /0 of 1 compiles on pi, and 1 from the cache/,
    ],
    [
      'that takes only preprocessed source',
      { fault: 'preprocessed' },
      '.....F....',
      'cache',
      /only preprocessed source/,
    ],
    ['and headers that cannot be listed', { fault: 'unscannable' }, '.....F....', 'cache', /cannot list the headers/],
    ['and a cache that never hits', { fault: 'never-cached' }, '.....F....', 'cache', /was not a cache hit/],
    [
      'and a cache that misses an edit',
      { fault: 'stale-cache' },
      '.....F....',
      'cache',
      /edited source was a cache hit/,
    ],
  ]
  for (const [what, peer, expected, row, says] of CASES) {
    test(what, async () => {
      const report = await selftestIn({ peers: [{ name: 'pi', ...peer }] })
      assert.equal(column(report), expected)
      if (row !== undefined && says !== undefined) assert.match(explanation(report, row), says)
      assert.equal(report.passed, /^\..\.{8}$/.test(expected))
    })
  }
})

suite('hg selftest in a mesh', () => {
  test('a dead peer and one without slots leave the other columns alone', async () => {
    const report = await selftestIn({ peers: [{ name: 'a', fault: 'hangs' }, { name: 'b', slots: 0 }, { name: 'c' }] })
    assert.deepEqual(
      [0, 1, 2].map((index) => column(report, index)),
      ['..Fsssssss', '..ssssssss', '..........'],
    )
  })

  test('without peers it fails, and names the cause if the node knows one', async () => {
    const reasonIn = async (mesh: Omit<FakeMesh, 'peers'>) => {
      const { passed, peers, problems } = await selftestIn({ ...mesh, peers: [] })
      assert.deepEqual([passed, peers], [false, []])
      return problems.map(({ reason }) => reason).join()
    }
    assert.equal(await reasonIn({}), 'no other machine was found')
    assert.match(await reasonIn({ mdns: false }), /mDNS is switched off/)
    assert.equal(await reasonIn({ unreached: [unreached('deaf', 'desk')] }), 'problem of deaf')
  })

  test('discovery is skipped if mDNS is off here, and fails if a firewall here drops it', async () => {
    const peers = [{ name: 'pi', foundBy: 'inbound' }]
    assert.equal((await selftestIn({ peers, mdns: false })).passed, true)
    assert.equal(column(await selftestIn({ peers, unreached: [unreached('deaf', 'desk')] })), '.F........')
  })

  test('unreachable nodes get columns; one with another key fails only if there is no other peer', async () => {
    const others = [
      unreached('no-connection', 'pc'),
      unreached('not-there', null),
      unreached('other-key', 'next-door'),
      unreached('kept-out', 'desk'),
    ]
    const report = await selftestIn({ peers: [{ name: 'pi' }], unreached: others })
    assert.deepEqual(
      report.peers.map(({ name }, index) => `${name} ${column(report, index)}`),
      ['pi ..........', 'pc F.ssssssss', '10.0.0.9:9000 Fsssssssss', 'next-door s.ssssssss'],
    )
    assert.equal(column(await selftestIn({ peers: [], unreached: [unreached('other-key', 'pi')] })), 'F.ssssssss')
  })

  test('neither an unreachable namesake of a peer nor a peer that joins late goes unmentioned', async () => {
    const report = await selftestIn({
      peers: [{ name: 'raspberrypi' }, { name: 'pc', fault: 'joins-late' }],
      unreached: [unreached('no-connection', 'raspberrypi')],
    })
    assert.deepEqual(
      report.peers.map(({ name }, index) => `${name} ${column(report, index)}`),
      ['raspberrypi ..........', 'pc ssssssssss', 'raspberrypi F.ssssssss'],
    )
  })

  test('without a local compiler only --target can pass', async () => {
    const report = await selftestIn({ peers: [{ name: 'pi' }], compiler: '' })
    assert.equal(column(report), '..FF.FFFFF')
    assert.match(explanation(report, 'simple'), /^this machine has no working cc/)
  })
})

suite('hg selftest on a Mac, with a Pi that has clang', () => {
  const toolchains = [{ id: 'clang', version: 'clang 19.1.7', target: 'aarch64-linux-gnu', llvmMajor: 19 }]
  const withProbe = (probe: FakeProbe) =>
    selftestIn({ ...OWNERS_DESK, peers: [{ name: 'pi', fault: NEVER, toolchains, probe }] })

  test('waits for its probe, passes every row, and names the compatible compiler', async () => {
    const report = await withProbe({ ms: 40_000 })
    assert.equal(column(report), '..........')
    assert.match(reportText(report, PLAIN, 100), /^simple C file +ok +20 ms, compatible clang 19\.1\.7$/m)
  })

  test('names the version to install if the Pi has another, and says when that is not known', async () => {
    const withApple = (version: string) =>
      selftestIn({
        ...OWNERS_DESK,
        compiler: `Apple clang version ${version}\nTarget: arm64-apple-darwin25.0.0\n`,
        peers: [{ name: 'pi', toolchains, fault: { lacksCompilerMs: Number.POSITIVE_INFINITY } }],
      })
    assert.match(explanation(await withApple('21.0.0'), 'simple'), /`sudo apt install clang-21 /)
    assert.match(explanation(await withApple('99.0.0'), 'simple'), /does not know which version of LLVM/)
  })

  test('says why its clang did not qualify', async () => {
    const report = await withProbe({ ms: 1_000, why: 'fails its check of varargs' })
    assert.equal(column(report), '..FF.FFFFF')
    assert.match(explanation(report, 'simple'), /^clang 19\.1\.7 on pi does not qualify for C: .* varargs/)
  })
})

suite('the report of hg selftest', () => {
  test('has a row for the link cache, and says why a linker failed its probe', async () => {
    const report = await selftestIn(OWNERS_DESK)
    const passed = { ...report, linkCache: { status: 'pass' } } as const
    assert.match(reportText(passed, PLAIN), /^link cache on this machine: ok$/m)
    assert.match(reportMarkdown(passed), /^link cache on this machine: ok$/m)
    const failed = { ...report, linkCache: { status: 'skip', reason: 'it varies', remedy: 'none' } } as const
    assert.match(reportText(failed, PLAIN), /^link cache on this machine: skipped \[2]$.*^\[2] it varies$/ms)
  })

  test('explains once why a Pi cannot compile for a Mac', async () => {
    const report = { ...(await selftestIn(OWNERS_DESK)), ms: 4_200 }
    assert.equal(
      reportText(report, PLAIN, 100),
      `Self-test from desk: macOS arm64, hybridgrid 0.1.0, Apple clang 17.0.0 (arm64-apple-darwin24.5.0)

                    pi
                    Linux arm64
connectivity        ok  ping 0.6 ms
discovery           ok  mDNS, 420 ms
simple C file       FAIL [1]
#include <stdio.h>  FAIL [1]
--target            ok  ELF arm64
cache               FAIL [1]
source over 1 MB    FAIL [1]
100 files at once   FAIL [1]
syntax error        FAIL [1]
latency             FAIL [1]

[1] pi does not have this machine's compiler, Apple clang 17.0.0 (arm64-apple-darwin24.5.0); it has
    gcc 12.2.0 (aarch64-linux-gnu)
    hint: run
    \`sudo apt install clang-19 || wget -qO- https://apt.llvm.org/llvm.sh | sudo bash -s 19\` on pi;
    it then helps builds with \`hgbuild --compatible\`

Self-test failed: 3 passed, 7 failed (1 peer, 4.2 s)
`,
    )
  })

  test('continues in further tables when the peers do not fit, and tells namesakes apart', async () => {
    const peers = Array.from({ length: 7 }, (_, index) => ({ name: 'raspberrypi', id: `12D3-abc${index}` }))
    const lines = reportText(await selftestIn({ peers }), PLAIN, 80)
      .split('\n')
      .slice(1)
    assert.deepEqual(
      lines.filter((line) => line.length > 80),
      [],
    )
    assert.equal(lines.filter((line) => line.startsWith('latency')).length, 4)
    assert.deepEqual(
      lines.join().match(/…abc\d/g),
      peers.map(({ id }) => `…${id.slice(-4)}`),
    )
  })

  test('in Markdown, text from peers stays text and commands stay code', async () => {
    const markdown = reportMarkdown(
      await selftestIn({ ...OWNERS_DESK, peers: [{ name: 'a|<b>[c](d)\n', fault: NEVER }] }),
    )
    assert.match(markdown, /^\| {2}\| a\\\|\\<b\\>\[c\\]\(d\)\\\\u000a \(Linux arm64\) \|\n\| --- \| --- \|$/m)
    assert.match(markdown, /^\| #include \\<stdio\.h\\> \| \*\*FAIL\*\* \[1] \|\n\| --target \| ok, ELF arm64 \|$/m)
    assert.match(markdown, / with `hgbuild --compatible`$/m)
  })
})

test('a row that takes long counts its compiles every two seconds', async () => {
  let now = 0
  const steps: string[] = []
  const components = { clock: { ...systemClock, now: () => now }, progress: (step: string) => void steps.push(step) }
  const check = withProgress(components, 'many', async ({ onCompiled }) => {
    for (let count = 1; count <= 6; count++) {
      now += 1_000
      onCompiled?.(count, 6)
    }
    return { status: 'pass' }
  })
  await check({ peer: { name: 'pi' } } as Parameters<typeof check>[0])
  assert.deepEqual(steps, ['many (2 of 6 on pi)', 'many (4 of 6 on pi)'])
})
