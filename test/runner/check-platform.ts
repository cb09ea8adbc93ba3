import { spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'

// `node test/runner/check-platform.ts [install] [test] [mesh]`: what CI runs on each platform.
// It runs in a fresh checkout, so it imports nothing but Node's own modules. Nodes use loopback only, without mDNS.

const ROOT = join(import.meta.dirname, '../..')
const JOIN_MAX_MS = 60_000

const STEPS: Readonly<Record<string, () => unknown>> = {
  install: () => run('npm ci'),
  // The runner of `npm test` needs a POSIX shell.
  test: () => run(process.platform === 'win32' ? 'npm run test:unit' : 'npm test'),
  mesh: checkMesh,
}

for (const name of process.argv.length > 2 ? process.argv.slice(2) : ['install', 'test', 'mesh']) {
  const step = STEPS[name]
  if (step === undefined) throw new Error(`there is no step ${name}; the steps are ${Object.keys(STEPS).join(', ')}`)
  await step()
}

/** Starts two nodes, builds the README's example with the worker's help, and runs the self-test. */
async function checkMesh(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'hg-check-'))
  const node = (name: string) => ({ HG_HOME: join(folder, name), HG_NAME: name, HG_PORT: '0', HG_HTTP_PORT: '0' })
  const [worker, client] = [node('worker'), node('client')]
  try {
    run('npx hg node start --detach --slots 2', worker)
    const { port } = JSON.parse(output('npx hg node status --json', worker))
    run(`npx hg node start --detach --slots 0 --peer 127.0.0.1:${port}`, client)
    run(`npx hg mesh join ${output('npx hg mesh invite', worker).trim()}`, client)
    const until = Date.now() + JOIN_MAX_MS
    while (JSON.parse(output('npx hg node status --json', client)).peers === 0) {
      if (Date.now() > until) throw new Error('the two nodes did not connect')
      await setTimeout(500)
    }
    const example = join(folder, 'example')
    cpSync(join(ROOT, 'examples/hello-mesh'), example, { recursive: true })
    const make = process.platform === 'win32' ? 'mingw32-make CC=gcc' : 'make'
    run(`npx hgbuild ${make} -C "${example}" -B -j4`, client)
    if (JSON.parse(output('npx hg stats --json', client)).remote === 0) throw new Error('the worker compiled nothing')
    run('npx hg selftest', client)
  } catch (error) {
    for (const each of [worker, client]) shell('npx hg doctor --report', each, 'inherit')
    throw error
  } finally {
    for (const each of [client, worker]) shell('npx hg node stop', each, 'inherit')
    rmSync(folder, { recursive: true, force: true, maxRetries: 10 })
  }
}

type Variables = Readonly<Record<string, string>>

function run(line: string, variables: Variables = {}): void {
  console.error(`> ${line}`)
  if (shell(line, variables, 'inherit').status !== 0) throw new Error(`\`${line}\` failed`)
}

function output(line: string, variables: Variables): string {
  const { status, stdout } = shell(line, variables, 'pipe')
  if (status !== 0) throw new Error(`\`${line}\` failed`)
  return stdout
}

/** Through the shell, as a user types it: on Windows npm and npx are scripts for cmd.exe. */
function shell(line: string, variables: Variables, stdout: 'inherit' | 'pipe') {
  const env = { ...process.env, HG_MDNS: 'off', ...variables }
  return spawnSync(line, { cwd: ROOT, env, shell: true, encoding: 'utf8', stdio: ['ignore', stdout, 'inherit'] })
}
