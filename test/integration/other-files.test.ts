import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { describeResult, runCommand } from '../lab/command.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { jobsOfBuild } from '../lab/nodes.ts'
import { machineEnvironment } from './oracle/oracle-mesh.ts'
import { undo } from './undo.ts'

const BIN = join(import.meta.dirname, '../../bin')
const isRoot = process.platform === 'linux' && process.getuid?.() === 0
const ROOT_ONLY = { skip: isRoot ? false : 'only root of a Linux can mount over a folder' }

/** A folder with m.c, whose text.h lies in `seen`, and others to mount over that. Each compile tells what it found, and why it was compiled here. */
function project(t: TestContext, variables: (folder: string) => Readonly<Record<string, string>>, home: string) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-other-files-')))
  undo(t, () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  for (const name of ['home', 'seen', 'mounted', 'first', 'aside']) mkdirSync(join(folder, name))
  for (const name of ['seen', 'mounted']) {
    writeFileSync(join(folder, name, 'text.h'), `#define TEXT "${name}"\n`)
  }
  writeFileSync(join(folder, 'm.c'), '#include "text.h"\nconst char text[] = TEXT;\n')
  bringKnownCompilers(join(folder, home))
  const ports = { HG_MDNS: 'off', HG_PORT: '0', HG_HTTP_PORT: '0' }
  const env = { ...machineEnvironment(), ...ports, ...variables(folder) }
  undo(t, () => runCommand([join(BIN, 'hg'), 'node', 'stop'], { env }))

  let builds = 0
  return async (...mounts: readonly string[]) => {
    builds += 1
    const build = `build-${builds}`
    const script = [...mounts.map((mount) => `mount ${mount}`), 'exec "$@"'].join(' && ')
    const inside = mounts.length === 0 ? [] : ['unshare', '-m', 'sh', '-c', script, 'sh']
    const command = [...inside, join(BIN, 'hgbuild'), 'gcc', '-Ifirst', '-Iseen', '-c', 'm.c']
    const called = await runCommand(command, { cwd: folder, env: { ...env, HG_BUILD: build } })
    assert.equal(called.exitCode, 0, describeResult(called))
    const [job] = await jobsOfBuild(join(folder, home), build)
    const reason = job && (job.reason ?? 'known')
    return [/seen|mounted/.exec(readFileSync(join(folder, 'm.o'), 'latin1'))?.[0], reason]
  }
}

test(
  'a compile that sees other files than the node is done by its own compiler, and kept for nobody',
  ROOT_ONLY,
  async (t) => {
    const compile = project(t, (folder) => ({ HG_HOME: join(folder, 'home') }), 'home')
    assert.deepEqual(await compile(), ['seen', 'no-peers'])
    assert.deepEqual(await compile('--bind mounted seen'), ['mounted', 'other-files'])
    assert.deepEqual(await compile(), ['seen', 'known'])
    assert.deepEqual(await compile('--bind mounted seen'), ['mounted', 'other-files'])
    assert.deepEqual(await compile('--bind mounted first'), ['mounted', 'other-files'], 'it comes first there')
    assert.deepEqual(await compile('--bind mounted/text.h seen/text.h'), ['mounted', 'other-files'])
    assert.deepEqual(await compile('-t tmpfs own /usr/local'), ['seen', 'other-files'], 'a compiler may be there')
    assert.deepEqual(await compile(), ['seen', 'known'])
  },
)

test(
  'one that only sees other files where it reads none is compiled and known like any other',
  ROOT_ONLY,
  async (t) => {
    // Without HG_HOME: services and sandboxes are told nothing.
    const variables = (folder: string) => ({ HOME: join(folder, 'home'), HG_HOME: '', XDG_STATE_HOME: '' })
    const compile = project(t, variables, 'home/.local/state/hybridgrid')
    assert.deepEqual(await compile('-t tmpfs own aside'), ['seen', 'no-peers'])
    assert.deepEqual(await compile(), ['seen', 'known'])
    // As services with ProtectSystem and PrivateTmp have it, but for /tmp, where this test lies.
    const own = ['--bind /usr /usr', '-o remount,bind,ro /usr', '-t tmpfs own /var/tmp', '-t tmpfs own aside']
    assert.deepEqual(await compile(...own), ['seen', 'known'])
    assert.deepEqual(await compile(), ['seen', 'known'])
  },
)
