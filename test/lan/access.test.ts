import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { HTTP_PATHS } from '../../src/status/openapi.ts'
import { describeResult, mustRun } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import type { Host } from '../lab/host.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { meshComplete } from '../lab/mesh.ts'
import { flushNodes, nodesReady, toolchainsFetched } from '../lab/nodes.ts'
import { labMissing, programsMissing } from '../lab/support.ts'
import { RUST_BIN } from '../setup/rust-toolchain.ts'
import { accessList, entryFor } from './access-list.ts'

// Holds docs/access.md against a client and a worker, as a second user of each machine.

const [OWNER, GUEST] = [1_717_181, 1_717_182]
const as = (user: number) => ['setpriv', `--reuid=${user}`, `--regid=${user}`, '--clear-groups', '--']
const READY_MS = 120_000
/** In every source, directory, file name and command. */
const PLANTED = 'unpublished'
/** Where users can write outside their homes. */
const SHARED = ['/tmp', '/var/tmp', '/dev/shm', '/run/lock'].filter((folder) => existsSync(folder))

const PROJECT = {
  Makefile: `all: ${PLANTED}.o ${PLANTED}-cc.o\nCPPFLAGS = -DPLAN=${PLANTED}\n`,
  [`${PLANTED}.c`]: `char plan[] = "${PLANTED}";\n`,
  [`${PLANTED}-cc.cc`]: `char other[] = "${PLANTED}";\n`,
  'Cargo.toml': `[package]\nname = "${PLANTED}"\nedition = "2021"\n[lib]\npath = "${PLANTED}.rs"\n`,
  [`${PLANTED}.rs`]: `pub static PLAN: &str = "${PLANTED}";\n`,
}

const isClosed = () => spawnSync('setpriv', [...as(GUEST).slice(1), 'test', '-r', import.meta.filename]).status !== 0
const skip =
  labMissing() ||
  programsMissing('curl', 'ss', 'setpriv', 'g++', 'make') ||
  (!existsSync(RUST_BIN) && 'needs Rust') ||
  (isClosed() && 'needs a checkout that other users can read')

suite('a second user of a machine', { skip }, () => {
  let lab: Lab
  let hosts: readonly Host[]
  /** The command lines with the planted text that were seen during the builds. */
  const commandLines = new Set<string>()

  const projectOf = ({ folder }: Host) => join(folder, 'private', PLANTED)
  const owner = async (host: Host, script: string) => {
    const result = await host.run([...as(OWNER), 'sh', '-ec', `umask 022; PATH=/mnt/bin:$PATH; ${script}`])
    assert.equal(result.exitCode, 0, describeResult(result))
    return result
  }
  const request = async (host: Host, user: number, path: string, ...options: readonly string[]) => {
    const curl = ['curl', '-s', '--max-time', '5', '-w', '\n%{http_code}', ...options, `http://127.0.0.1:8080${path}`]
    const { stdout } = await host.run([...as(user), ...curl])
    return { status: Number(stdout.slice(-3)), body: stdout.slice(0, -4) }
  }

  before(async () => {
    // The homes and state directories are open, as after `mkdir`. Only the project is not.
    const system = (folder: string) => {
      const home = join(folder, 'state')
      const env = { HG_HOME: home, TMPDIR: '/tmp', CARGO_INCREMENTAL: '0', CARGO_HOME: join(folder, 'private/cargo') }
      return { home, env, mounts: [[dirname(RUST_BIN), '/mnt'] as const] }
    }
    lab = createLab({ hosts: 2, systems: [system, system] })
    hosts = lab.hosts
    const [client, worker] = [lab.host(1), lab.host(2)]
    for (const host of hosts) {
      mkdirSync(projectOf(host), { recursive: true, mode: 0o700 })
      writeFileSync(join(host.home, 'not-ours'), '')
      bringKnownCompilers(host.home)
    }
    for (const [name, text] of Object.entries(PROJECT)) writeFileSync(join(projectOf(client), name), text)
    await mustRun(['chown', '-R', `${OWNER}:${OWNER}`, client.folder, worker.folder])
    await mustRun(['chmod', '-R', 'go+rX', client.home, worker.home])
    await owner(client, 'hg config set slots 0; hg node start --detach')
    await owner(worker, 'hg node start --detach --slots 2')
    await meshComplete(hosts, READY_MS)
    // A worker identifies its rustc once a client has used one.
    await owner(client, 'cd private; cargo new -q --vcs none --lib first; cd first; hgbuild cargo build -q --offline')
    await toolchainsFetched(client.home)
    await nodesReady(client.home, worker.home)

    const watching = setInterval(() => {
      for (const line of hosts.flatMap(commandLinesOf)) if (line.includes(PLANTED)) commandLines.add(line)
    }, 10)
    const build = async (command: string) => (await owner(client, `cd ${projectOf(client)}; ${command}`)).stderr
    try {
      assert.match(await build('hgbuild make'), /2 compiles: 2 on h2/)
      assert.match(await build('hgbuild cargo build --offline'), /1 compile: 1 on h2/)
      assert.match(await build('hgbuild --no-remote make -B CFLAGS=-O1'), /2 compiles/)
    } finally {
      clearInterval(watching)
    }
    await flushNodes(client.home, worker.home)
  })

  after(() => {
    lab?.destroy()
    rmSync(`/tmp/hybridgrid-${OWNER}`, { recursive: true, force: true })
  })

  test('finds no port or socket that the list lacks', async () => {
    for (const host of hosts) {
      const listening = (await host.run(['ss', '--no-header', '--numeric', '--listening', '-tuwx'])).stdout
      const found = listening.match(/^.+$/gm)?.map((line) => {
        const [kind = '', , , , address = ''] = line.split(/ +/)
        return kind.startsWith('u_') ? address : `${kind} ${address.split(':').at(-1)}`
      })
      for (const expected of ['tcp 9000', 'tcp 8080', 'udp 5353']) assert.ok(found?.includes(expected), listening)
      const list = [...accessList('Port'), ...pathsOn(host)]
      assert.deepEqual(
        found?.filter((each) => entryFor(list, each) === undefined),
        [],
      )
      assert.match(listening, / 127\.0\.0\.1:8080 /)
    }
  })

  test('gets only the routes for everybody, and nothing of a build from them', async () => {
    const routes = accessList('Routes')
    for (const [path, { isPublic }] of Object.entries(HTTP_PATHS))
      assert.equal(routes.find(({ name }) => name === path)?.access, isPublic ? 'everybody' : 'the user', path)
    for (const host of hosts) {
      const [build] = JSON.parse((await request(host, OWNER, '/builds')).body)
      const [job] = JSON.parse((await request(host, OWNER, '/jobs')).body)
      const { id: node } = JSON.parse((await owner(host, 'hg node status --json')).stdout)
      assert.match(JSON.stringify([build, job]), new RegExp(PLANTED), 'the owner sees the builds')
      assert.equal((await request(host, OWNER, '/cache/entry', '-X', 'PUT', '-d', PLANTED)).status, 201)
      for (const { name, access } of routes) {
        const values = { node, id: name.startsWith('/jobs') ? job.id : build.id, name: 'entry', digest: '0'.repeat(64) }
        const path = name.replace(/\{(\w+)\}/g, (_, key: keyof typeof values) => values[key])
        const { status, body } = await request(host, GUEST, path)
        assert.equal(status, access === 'everybody' ? 200 : 403, path)
        assert.doesNotMatch(body, new RegExp(`${PLANTED}|${dirname(host.folder)}|/usr/bin/|/mnt/`), path)
        for (const method of ['PUT', 'DELETE', 'POST'])
          assert.match(`${(await request(host, GUEST, path, '-X', method, '-d', 'x')).status}`, /^40[35]$/, path)
      }
      assert.equal((await request(host, OWNER, '/cache/entry')).body, PLANTED)
      const token = readFileSync(join(host.home, 'http.token'), 'utf8').trim()
      assert.equal((await request(host, GUEST, `/builds?token=${token}`)).status, 200)
    }
  })

  test('sees nothing of a build in the command lines of nodes and sandboxes', () => {
    const ours = [...commandLines].filter((line) => /^\S*\/(node|dist\/sandbox) /.test(line))
    assert.deepEqual(ours, [])
    assert.notEqual(commandLines.size, 0, 'the compilers were seen')
    for (const line of hosts.flatMap(commandLinesOf)) assert.doesNotMatch(line, new RegExp(PLANTED))
  })

  test('finds no file that the list lacks, and can do no more with one than it says', async () => {
    for (const host of hosts) await holdFiles(host)
  })

  test('is shut out again once a node starts in a state directory that was opened', async () => {
    for (const host of hosts) {
      await owner(host, 'hgbuild true; chmod -R go+rX "$HG_HOME"-compilers')
      await owner(host, 'hg node stop; chmod -R go+rwX "$HG_HOME"/*; chmod 644 "$HG_HOME"/not-ours')
      await owner(host, 'hg node start --detach; hgbuild true')
      await nodesReady(host.home) // While it probes its compilers, these have temporary files.
      await holdFiles(host)
    }
    const host = lab.host(1)
    await owner(host, 'rm "$HG_HOME"/not-ours; hg node restart')
    await eventually('the directory is closed', READY_MS, async () => {
      return (await host.run([...as(GUEST), 'test', '-x', host.home])).exitCode === 1
    })
    await nodesReady(host.home)
  })

  async function holdFiles(host: Host): Promise<void> {
    const others = hosts.flatMap(({ folder }) => (folder === host.folder ? [] : ['-path', folder, '-prune', '-o']))
    const project = ['-path', join(host.folder, 'private'), '-prune', '-o']
    const find = async (become: readonly string[], ...tests: readonly string[]) => {
      const roots = [...new Set([...SHARED, host.folder])]
      const { stdout } = await host.run([
        ...become,
        'find',
        ...roots,
        ...others,
        ...project,
        '-uid',
        `${OWNER}`,
        ...tests,
      ])
      const notOurs = [host.folder, join(host.folder, '.cache'), join(host.home, 'not-ours')]
      return [...new Set(stdout.match(/^.+$/gm))].filter((path) => !notOurs.includes(path))
    }
    const list = pathsOn(host)
    const all = await find([], '-print')
    assert.equal((await host.run(['grep', '-rqa', PLANTED, join(host.home, 'cache')])).exitCode, 0, 'it was cached')
    assert.deepEqual(
      all.filter((path) => entryFor(list, path) === undefined),
      [],
    )
    // By name, since a directory may be searchable without being readable.
    const names = join(lab.shared, 'names')
    writeFileSync(names, `${all.join('\n')}\n`)
    const script =
      'while read -r path; do test -r "$path" && echo "r $path"; test -w "$path" && echo "w $path"; done <"$0"'
    const rights = (await host.run([...as(GUEST), 'sh', '-c', script, names])).stdout.match(/^.+$/gm) ?? []
    const isListed = (right: string) => right.startsWith('r ') && entryFor(list, right.slice(2))?.access !== 'nothing'
    assert.deepEqual(rights.filter(isListed), [`r ${host.home}`])
    assert.deepEqual(
      rights.filter((right) => !isListed(right)),
      [],
    )
  }
})

function pathsOn({ home, folder }: Host) {
  const expanded = (name: string) =>
    name
      .replace(/^STATE/, home)
      .replace(/^~/, folder)
      .replace('UID', `${OWNER}`)
  return accessList('Path').map(({ name, access }) => ({
    name: expanded(name),
    access,
  }))
}

/** Every user can read them. */
function commandLinesOf(host: Host): readonly string[] {
  return host.processes().flatMap((pid) => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ')
    } catch {
      return [] // It has ended.
    }
  })
}
