import { readFileSync } from 'node:fs'
import { USER } from './base-systems.ts'
import type { Machine } from './machine.ts'
import { PROGRAM } from './nodes.ts'
import { PassedOver, PROFILES, SOURCE } from './prepare.ts'
import { type EndedProcess, endedProcesses, totalSeconds } from './process-accounting.ts'
import type { Trial } from './trial.ts'

/** How a build ran. */
export interface BuildRun {
  readonly exitCode: number | undefined
  /** Its stdout and stderr. */
  readonly output: string
  /** All that ended on the machine meanwhile. */
  readonly processes: readonly EndedProcess[]
  readonly wallSeconds: number
  /** Of the whole machine, with its node. */
  readonly cpuSeconds: number
}

/** What one build of a package did. */
export interface PackageBuild extends BuildRun {
  /** The digests of the binary packages, by their names. */
  readonly products: ReadonlyMap<string, string>
  /** The digests of the objects that it left in its tree, by their paths. */
  readonly objects: ReadonlyMap<string, string>
}

export interface BuildInit {
  /** Its output goes to this file. */
  readonly log: string
  /** The command that it runs under, with the variables that this needs. */
  readonly under?: { readonly command: string; readonly env: Readonly<Record<string, string>> }
  readonly cpuMaxSeconds?: number | undefined
}

/** Every build runs here, because paths end up in what it makes. */
export const TREE = '/build/source'
/** Stands in for debian/rules. Only builds with hybridgrid have HG_HOME. */
const TYPED_MAKE = `#!/bin/bash
PATH=$PATH:${PROGRAM}/bin
[ -z "$HG_HOME" ] || eval "$(hg shell-init)"
make -f debian/rules "$@"`
const BUILD_MAX_MS = 3_600_000
const CPU_CHECK_MS = 2_000

/** Builds a package from a fresh copy of its source. */
export async function buildPackage(machine: Machine, trial: Trial, init: BuildInit): Promise<PackageBuild> {
  return {
    ...(await runBuild(machine, trial, init)),
    products: await digests(machine, `find ${trial.part?.products ?? '../*deb'} -type f`),
    // gcc gives the sections of an LTO object random names.
    objects: await digests(machine, `find . -type f -name '*.o' -exec grep -L '[.]gnu[.]lto_' {} +`),
  }
}

/** The same without reading what it made. */
export async function runBuild(machine: Machine, trial: Trial, init: BuildInit): Promise<BuildRun> {
  const { asUser, part } = trial
  const isTyped = trial.shellInit && !part
  const { log, under, cpuMaxSeconds = Number.POSITIVE_INFINITY } = init
  const own = asUser ? `chown -hR ${USER.name}: /fresh` : 'true'
  // The last tree is moved away whole. To a node, files that vanish and return are edits, which it would compile ahead.
  const replace = 'if [ -e /build ]; then mv /build "$(mktemp -u /build.XXXXXX)"; fi; mv /fresh /build'
  await machine.mustRun(`mkdir /fresh; cp -a ${SOURCE} /fresh/source; ${own}; ${replace}`)

  if (isTyped)
    await machine.mustRun('echo "$SCRIPT" >/build/rules; chmod +x /build/rules', { env: { SCRIPT: TYPED_MAKE } })
  const rules = isTyped ? '--rules-file=/build/rules' : ''
  const command = part
    ? 'sh -ec "$COMMAND"'
    : `dpkg-buildpackage --build=any --no-sign --no-check-builddeps --no-pre-clean ${rules}`
  const env = { ...environmentOf(trial), ...under?.env }
  const start = machine.accounting().length
  const cpuBefore = machine.cpuSeconds()
  const processes = () => endedProcesses(machine.accounting(), start)
  const build = machine.spawn(`exec ${isTyped ? '' : (under?.command ?? '')} ${command}`, {
    asUser,
    cwd: TREE,
    env,
    log,
    timeoutMs: BUILD_MAX_MS,
  })
  const isTooLong = () => totalSeconds(processes()) > cpuMaxSeconds
  const watch = setInterval(() => isTooLong() && build.kill('SIGKILL'), CPU_CHECK_MS)
  const { exitCode, ms } = await build.ended.finally(() => clearInterval(watch))
  if (exitCode === undefined && isTooLong()) throw new PassedOver('its build takes too long')
  return {
    exitCode,
    output: readFileSync(log, 'utf8'),
    processes: processes(),
    wallSeconds: ms / 1000,
    cpuSeconds: machine.cpuSeconds() - cpuBefore,
  }
}

function environmentOf({ compiler, lto, jobs, part }: Trial): Readonly<Record<string, string>> {
  // dwz cannot read the DWARF 5 of clang.
  const clang = { CC: 'clang', CXX: 'clang++', DEB_CFLAGS_APPEND: '-gdwarf-4', DEB_CXXFLAGS_APPEND: '-gdwarf-4' }
  return {
    DEB_BUILD_OPTIONS: [...PROFILES, `parallel=${jobs}`, ...(lto ? ['optimize=+lto'] : [])].join(' '),
    DEB_BUILD_PROFILES: PROFILES.join(' '),
    DPKG_DEB_COMPRESSOR_TYPE: 'none',
    ...(compiler === 'clang' && clang),
    ...(part && { COMMAND: part.command, JOBS: String(jobs), SOURCE_DATE_EPOCH: '1700000000' }),
  }
}

/** The digests of the files that a command lists. */
async function digests(machine: Machine, list: string): Promise<ReadonlyMap<string, string>> {
  const { stdout } = await machine.run(`${list} | xargs -r -d '\\n' sha256sum`, { cwd: TREE })
  return new Map([...stdout.matchAll(/^(\w{64}) {2}(.*)$/gm)].map(([, digest = '', path = '']) => [path, digest]))
}
