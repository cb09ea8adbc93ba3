import { randomBytes } from 'node:crypto'
import { cpSync, existsSync, linkSync, mkdirSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { REFUSED_BY_DOCKER, refusing } from '../lab/container.ts'
import { eventually, NotYet } from '../lab/eventually.ts'
import type { LoggedCall } from './compile-time.ts'
import type { Machine } from './machine.ts'
import type { BuildInit } from './package-build.ts'
import type { Trial } from './trial.ts'

const PROJECT = join(import.meta.dirname, '../..')
/** Where hybridgrid is installed on the machines, and their state directory. */
export const PROGRAM = '/opt/hybridgrid'
export const STATE = '/var/tmp/hybridgrid'

const ENV = { HG_HOME: STATE, HG_MDNS: 'off' }
const READY_MS = 20_000
const QUIET_MS = 2_000

export const UNDER_HGBUILD: NonNullable<BuildInit['under']> = { command: `${PROGRAM}/bin/hgbuild`, env: ENV }

/** Copies the built project into a directory, so that it can be rebuilt while packages are. */
export function copyProgram(folder: string): void {
  for (const name of ['bin', 'dist', 'package.json'])
    cpSync(join(PROJECT, name), join(folder, name), { recursive: true })
  const node = join(folder, 'node_modules/node/bin/node')
  mkdirSync(dirname(node), { recursive: true })
  try {
    linkSync(process.execPath, node)
  } catch {
    cpSync(process.execPath, node) // It is on another disk.
  }
}

/** Starts a node on each machine, and waits until the worker compiles C and C++ for the client. */
export async function startMesh(client: Machine, worker: Machine, trial: Trial): Promise<void> {
  const { asUser, compiler, noNamespaces } = trial
  const key = randomBytes(32).toString('hex')
  const address = await client.connect(worker)
  await startNode(worker, true, '--name worker --slots 4', key, noNamespaces ? asInContainer(worker) : '')
  await startNode(client, asUser, `--name client --peer ${address}:9000 --log-level debug`, key)
  const compile = `${UNDER_HGBUILD.command} --no-cache --no-fallback`
  const [cc, cxx] = compiler === 'gcc' ? ['gcc', 'g++'] : ['clang', 'clang++']
  const both = `echo 'int one;' >one.c; ${compile} ${cc} -c one.c; ${compile} ${cxx} -x c++ -c one.c`
  const compileBoth = async () => {
    const { exitCode, stderr } = await client.run(both, { asUser, env: ENV, cwd: '/var/tmp' })
    return exitCode === 0 || new NotYet(stderr)
  }
  await eventually('the worker compiles', READY_MS, compileBoth, 500)
  if (noNamespaces && !logLines(worker).some((line) => line.includes('are not sandboxed')))
    throw new Error('the worker still has namespaces')
}

/** A command prefix under which a machine refuses namespaces and mounts, as Docker does by default. */
function asInContainer(machine: Machine): string {
  const [program = '', ...args] = refusing(machine.mountedPath('/usr/local/bin'), REFUSED_BY_DOCKER)
  return [basename(program), ...args].join(' ')
}

/** Starts a node without peers. Returns a function that stops it and empties its cache. */
export async function startAlone(machine: Machine, { asUser }: Trial): Promise<() => Promise<unknown>> {
  const hg = (line: string) => machine.mustRun(line.replaceAll('hg ', `${PROGRAM}/bin/hg `), { asUser, env: ENV })
  await startNode(machine, asUser, '')
  // A node identifies the machine's compilers once, which is no part of a build.
  await eventually('the node knows its compilers', READY_MS, async () =>
    /gcc.*clang|clang.*gcc/.test(await hg('hg peers')),
  )
  // It has found the others too when no more processes end.
  for (let ended = -1; ended !== machine.accounting().length; await setTimeout(QUIET_MS))
    ended = machine.accounting().length
  return () => hg('hg cache clear; hg node stop')
}

async function startNode(machine: Machine, asUser: boolean, options: string, key?: string, prefix = ''): Promise<void> {
  const writeKey = key === undefined ? '' : `(umask 077; echo ${key} >${STATE}/mesh.key);`
  const start = `${prefix} ${PROGRAM}/bin/hg node start --detach --http-port 0 ${options}`
  await machine.mustRun(`mkdir -p ${STATE}; ${writeKey} ${start}`, { asUser, env: ENV })
}

/** The calls in the log of a client's node. */
export function loggedCalls(client: Machine): readonly LoggedCall[] {
  return logLines(client)
    .filter((line) => line.endsWith('"msg":"a call has ended"}'))
    .map((line) => JSON.parse(line) as LoggedCall)
}

/** The lines in which a node has crashed or reported a bug. The fallback hides both from the build. */
export function loggedBugs(machine: Machine): readonly string[] {
  return logLines(machine).filter((line) => /^\w*Error: |report this bug|after an error|"reason":"internal"/.test(line))
}

function logLines(machine: Machine): readonly string[] {
  return ['node.log.1', 'node.log']
    .map((name) => machine.path(join(STATE, 'logs', name)))
    .flatMap((path) => (existsSync(path) ? readFileSync(path, 'utf8').split('\n') : []))
}
