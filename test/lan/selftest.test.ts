import assert from 'node:assert/strict'
import { mkdirSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { SPAWNER_OPTION } from '../../src/base/launcher/launcher-constants.ts'
import { type Cell, type PeerReport, type Report, ROWS } from '../../src/cli/selftest/report.ts'
import { describeResult, type Running } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import type { Host } from '../lab/host.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { launchNode, meshComplete, peersSeenBy, startMesh } from '../lab/mesh.ts'
import { macMissing, ROWS_WITHOUT_PROGRAMS } from '../lab/simulated-mac.ts'
import { SLOW } from '../lab/slow-tests.ts'
import { labMissing, programsMissing } from '../lab/support.ts'

const WAIT_MS = 30_000

/** Drops the nodes' connections in both directions, and lets mDNS through. */
const FIREWALL = `
ip rule add pref 100 lookup local
ip rule delete pref 0
ip rule add pref 10 ipproto tcp dport 9000 blackhole`

// Each test continues with the mesh that the one before left.
suite('hg selftest in a mesh of three', {
  skip: labMissing() || programsMissing('gcc', 'g++', 'clang', 'make'),
}, () => {
  let lab: Lab
  let client: Host
  let temporary: string
  before(async () => {
    lab = createLab({ hosts: 3 })
    client = lab.host(1)
    temporary = join(client.folder, 'temporary files')
    mkdirSync(temporary)
    await startMesh(lab.hosts)
  })
  after(() => lab.destroy())

  /** Starts a self-test, and resolves once it has reached a row. */
  async function startUntil(row: string): Promise<{ readonly running: Running; readonly output: () => string }> {
    const log = join(client.folder, `selftest until ${row}.log`)
    const running = client.spawn(['hg', 'selftest', '--json'], { log, env: { TMPDIR: temporary } })
    const output = () => readFileSync(log, 'utf8')
    await eventually(`the self-test reaches '${row}'`, WAIT_MS, () => output().includes(`self-test: ${row}\n`))
    return { running, output }
  }

  test('every cell passes, and a project is timed in a copy', async () => {
    const project = join(client.folder, 'project')
    mkdirSync(project)
    const files = {
      Makefile: 'app: main.o util.o\n\t$(CC) -o $@ $^\n',
      'main.c': 'int util(void);\nint main(void) { return util(); }\n',
      'util.c': 'int util(void) { return 0; }\n',
      'util.o': 'left by an earlier build',
    }
    for (const [name, text] of Object.entries(files)) writeFileSync(join(project, name), text)
    const result = await client.run(['hg', 'selftest', '--json', '--project', 'project', '--', 'make', '-j4'], {
      env: { TMPDIR: temporary, HG_REMOTE: 'off' },
    })
    assert.equal(result.exitCode, 0, describeResult(result))
    const report: Report = JSON.parse(result.stdout)
    const allPass = ROWS.map(() => 'pass')
    assert.deepEqual(
      report.peers.map((peer) => [peer.name, statuses(peer)]),
      [
        ['h2', allPass],
        ['h3', allPass],
      ],
    )
    for (const { checks } of report.peers) assert.match(textOf(checks.discovery), /^mDNS, \d/)
    assert.deepEqual([report.project?.plainMs.length, report.project?.hgbuildMs.length], [3, 3])
    assert.equal(
      report.project?.compiles.reduce((sum, { count }) => sum + count, 0),
      2,
    )
    assert.deepEqual(readdirSync(project).sort(), Object.keys(files))
    assert.deepEqual(readdirSync(temporary), [])
  })

  test('Ctrl-C leaves no files and no processes', { skip: SLOW }, async () => {
    const { running, output } = await startUntil('100 files at once')
    await eventually('a launcher is running', WAIT_MS, () => launchers(client).length > 0)
    running.kill('SIGINT')
    assert.equal((await running.ended).exitCode, 1)
    assert.match(output(), /self-test interrupted\n$/)
    assert.deepEqual(readdirSync(temporary), [])
    assert.deepEqual(launchers(client), [])
  })

  test('one peer lacks the compiler, and another is killed during the run', { skip: SLOW }, async () => {
    const [killed, lacking] = [lab.host(2), lab.host(3)]
    lacking.powerOff()
    await eventually('h3 has left', WAIT_MS, async () => !(await peersSeenBy(client)).includes('h3'))
    // Each host has its own mount namespace.
    for (const name of ['gcc', 'g++'])
      await onHost(lacking, `mount --bind /dev/null ${realpathSync(`/usr/bin/${name}`)}`)
    launchNode(lacking)
    await meshComplete(lab.hosts, WAIT_MS)

    const { running, output } = await startUntil('source over 1 MB')
    killed.powerOff()
    assert.equal((await running.ended).exitCode, 1, output())
    const { peers }: Report = JSON.parse(output().trimEnd().split('\n').at(-1) ?? '')
    const [h2, h3] = peers
    assert(h2 !== undefined && h3 !== undefined, output())
    assert.match(statuses(h2).join(' '), /^(pass ){6,}fail( skip)*$/)
    assert.match(textOf(h2.checks.latency), /^h2 stopped answering during the test/)
    assert.deepEqual(
      ROWS.filter((row) => h3.checks[row].status === 'pass'),
      ['connectivity', 'discovery', 'target'],
      output(),
    )
    assert.equal(h3.checks.simple.status, 'fail')
    assert.match(
      textOf(h3.checks.simple),
      /^h3 does not have this machine's compiler, gcc .* it has .*clang.* install /,
    )
  })

  test('a peer behind a firewall has a column that says so', { skip: SLOW }, async () => {
    for (const host of lab.hosts) host.powerOff()
    const walled = lab.host(2)
    await onHost(walled, FIREWALL)
    for (const host of [client, walled]) launchNode(host)
    await eventually('h1 has given up on h2', WAIT_MS, async () =>
      /^h2 at /m.test((await client.run(['hg', 'peers'])).stdout),
    )
    const { exitCode, stdout } = await client.run(['hg', 'selftest'])
    assert.equal(exitCode, 1)
    assert.match(
      stdout,
      /^ +h2\n +not connected\nconnectivity +FAIL \[1]\ndiscovery +ok +mDNS\nsimple C file +skipped \[1]$/m,
    )
    assert.match(stdout, /^\[1] h2 at 10\.77\.0\.2:9000 .*firewall.*hint: .*9000/ms)
  })
})

test('on a Mac, a Linux peer with another clang passes every row that runs no program', {
  skip: SLOW || macMissing(),
}, async (t) => {
  const lab = createLab({ hosts: 2, macs: [2] })
  t.after(() => lab.destroy())
  await startMesh([lab.host(1)])
  const mac = lab.host(2)
  const result = await mac.run(['hg', 'selftest', '--json'])
  const { peers, linkCache, groups, nativeStart } = JSON.parse(result.stdout) as Report
  const [linux] = peers
  assert(linux !== undefined, describeResult(result))
  assert.deepEqual([linkCache, groups, nativeStart], Array(3).fill({ status: 'pass' }))
  assert.deepEqual(
    ROWS.filter((row) => linux.checks[row].status === 'pass'),
    ROWS_WITHOUT_PROGRAMS,
    result.stdout,
  )
  assert.match(textOf(linux.checks.target), /^ELF /)
  assert.match(textOf(linux.checks.cache), /, compatible clang \d/)
  for (const row of ['simple', 'stdio', 'large', 'many'] as const)
    assert.match(textOf(linux.checks[row]), /^the objects from h1 were compiled by clang .* failed: the program /)
  assert.equal((await mac.run(['hg', 'node', 'status'])).exitCode, 3, 'the node that it started has been stopped')
})

function statuses({ checks }: PeerReport): readonly string[] {
  return ROWS.map((row) => checks[row].status)
}

function textOf(cell: Cell): string {
  return cell.status === 'pass' ? (cell.detail ?? '') : `${cell.reason} ${cell.remedy}`
}

/** The command lines of the launchers that run on a host, without those that its node keeps for itself. */
function launchers(host: Host): readonly string[] {
  return host.processes().flatMap((pid) => {
    try {
      const command = readFileSync(`/proc/${pid}/cmdline`, 'utf8')
      return command.includes('/dist/launcher\0') && !command.includes(SPAWNER_OPTION) ? [command] : []
    } catch {
      return [] // It has just exited.
    }
  })
}

async function onHost(host: Host, script: string): Promise<void> {
  const result = await host.run(['sh', '-ec', script])
  assert.equal(result.exitCode, 0, describeResult(result))
}
