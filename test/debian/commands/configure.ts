import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { treeDigests } from '../../builds/tree-digests.ts'
import { DEBIAN_FOLDER } from '../base-systems.ts'
import { compilers } from '../compile-time.ts'
import { Machine } from '../machine.ts'
import { runBuild, TREE } from '../package-build.ts'
import { PassedOver, prepare, SOURCE } from '../prepare.ts'
import { folderName, readStored, store } from '../results.ts'
import type { Trial } from '../trial.ts'
import { KINDS } from './kinds.ts'

/** A package whose source has been replaced by its configured tree. */
export interface Configured {
  readonly trial: Trial
  /** Of a machine that can build it. */
  readonly layers: readonly string[]
  readonly kinds: readonly string[]
  /** The files of the source package that its build reads. */
  readonly inputs: readonly string[]
}

export type Preparation = Configured | { readonly trial: Trial; readonly passedOver: string }

const CONFIGURE_MAX_CPU_SECONDS = 45
const STAND_INS = '/usr/src/stand-ins'
/** The call of make or ninja, with its directory and variables. */
const BUILD_SCRIPT = '/var/tmp/build.sh'
/** A file with a later access time than this one's was read by the build. */
const STARTED = '/var/tmp/started'

const DH_AUTO_BUILD = `#!/bin/sh
PATH=${STAND_INS}:$PATH exec /usr/bin/dh_auto_build "$@"
`
/** Writes its call into the script, and fails, which ends the package's build. */
const BUILD_TOOL = `#!/bin/bash
unset MAKEFLAGS MAKELEVEL MFLAGS COMMAND OLDPWD SHLVL
[ -e ${BUILD_SCRIPT} ] || { export -n PATH; export -p; printf '%q ' cd "$PWD"; echo; printf '%q ' exec "\${0##*/}" "$@"; } >${BUILD_SCRIPT}
exit 1
`

/** The directory with a package's layers, logs and result. */
export function packageFolder(trial: Trial): string {
  return join(DEBIAN_FOLDER, 'commands', folderName(trial))
}

/** The trial that runs only a configured package's make or ninja. */
export function buildOnly(trial: Trial): Trial {
  return { ...trial, part: { needs: [], command: `touch ${STARTED}; exec bash ${BUILD_SCRIPT}`, products: '.' } }
}

export function storedPreparation(trial: Trial): Preparation | undefined {
  return readStored(join(packageFolder(trial), 'preparation.json'))
}

/** Installs a package's build dependencies, configures it and tries its build. The outcome is kept for later runs. */
export async function configure(trial: Trial): Promise<Preparation> {
  const folder = packageFolder(trial)
  const layers = join(folder, 'layers')
  await rm(folder, { recursive: true, force: true })
  const preparation = await configureIn(layers, trial).catch(async (error: unknown) => {
    await rm(layers, { recursive: true, force: true })
    if (!(error instanceof PassedOver)) throw error
    return { trial, passedOver: error.message }
  })
  store(join(folder, 'preparation.json'), preparation)
  return preparation
}

async function configureIn(folder: string, trial: Trial): Promise<Configured> {
  const layers = await prepare(trial, folder)
  const machine = await Machine.boot({ folder: join(folder, 'configured'), layers, network: 'own' })
  try {
    const sources = treeDigests(machine.mountedPath(SOURCE))
    await runUntilBuildStep(machine, trial)
    const { kinds, read } = await tryBuild(machine, trial)
    await machine.mustRun('rm -r /build* /run/booted')
    return { trial, layers: [machine.written, ...layers], kinds, inputs: read.filter((path) => sources.has(path)) }
  } finally {
    await machine.stop()
  }
}

/** Runs the package's own rules until debhelper starts make or ninja. */
async function runUntilBuildStep(machine: Machine, trial: Trial): Promise<void> {
  const unsuitable = new PassedOver('debhelper does not start its make or ninja')
  if (!/^\s+dh(?:_auto_build)?\s/m.test(readFileSync(machine.mountedPath(`${SOURCE}/debian/rules`), 'utf8')))
    throw unsuitable
  const install = (path: string, script: string) => writeFileSync(machine.mountedPath(path), script, { mode: 0o755 })
  mkdirSync(machine.mountedPath(STAND_INS))
  install('/usr/local/bin/dh_auto_build', DH_AUTO_BUILD)
  for (const name of ['make', 'ninja']) install(`${STAND_INS}/${name}`, BUILD_TOOL)
  const log = join(packageFolder(trial), 'configure.log')
  await runBuild(machine, trial, { log, cpuMaxSeconds: CONFIGURE_MAX_CPU_SECONDS })
  if (!existsSync(machine.path(BUILD_SCRIPT))) throw unsuitable
  await machine.mustRun(`rm -r ${SOURCE}; cp -a ${TREE} ${SOURCE}`)
}

async function tryBuild(machine: Machine, trial: Trial) {
  const log = join(packageFolder(trial), 'trial.log')
  const { exitCode, processes } = await runBuild(machine, buildOnly(trial), { log, cpuMaxSeconds: trial.cpuMaxSeconds })
  if (exitCode !== 0) throw new PassedOver('its build fails')
  const programs = new Set(processes.map(({ name }) => name))
  if (compilers(processes).length === 0) throw new PassedOver('it compiles nothing')
  const findRead = `find . -type f -anewer ${STARTED} ! -cnewer ${STARTED} -printf '%P\\n'`
  const read = (await machine.mustRun(findRead, { cwd: TREE })).split('\n').filter(Boolean).sort()
  const files = new Set([...treeDigests(machine.mountedPath(TREE)).keys()].map((path) => basename(path)))
  return { read, kinds: KINDS.filter((kind) => kind.holds({ programs, files })).map(({ name }) => name) }
}
