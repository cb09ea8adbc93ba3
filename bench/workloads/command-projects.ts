import { existsSync, globSync } from 'node:fs'
import { copyFile, mkdir, rename, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { mustRun } from '../../test/lab/command.ts'
import { cacheFolder, copyTree, debianSource } from '../../test/lan/builds/debian-source.ts'
import { cpython, curl } from './shipped-projects.ts'

/** A project whose build spends much of its time in other commands than compiles. */
export interface CommandProject {
  readonly name: string
  /** Fetches and configures it. */
  prepare(tree: string): Promise<void>
  /** What follows `make -j2`. */
  makeArgs?(tree: string): readonly string[]
  /** A cached build with the option must have at least this many hits among its other commands. */
  readonly commandHits: number
}

/** Holds each project's configured tree and caches. */
export const COMMANDS_FOLDER = join(cacheFolder(), 'commands')
/** Every build sees its machine's files here, because commands are cached only for the same paths. */
export const MACHINE_FOLDER = join(COMMANDS_FOLDER, 'machine')
export const TREE = join(MACHINE_FOLDER, 'tree')
export const SYSTEM_PATH = '/usr/local/bin:/usr/bin:/bin'

export const FORTRAN_SOURCES = 200
const CONFIGURE_MAX_MS = 600_000

/** As in git, make generates the manual pages and the built-in help with Perl. */
export const curlWithManual: CommandProject = {
  name: 'curl',
  prepare: async (tree) => {
    await curl.fetch(tree)
    await rm(join(tree, 'src/tool_hugehelp.c'))
    await configure(tree, '--without-ssl', '--without-libpsl')
  },
  commandHits: 900,
}

export const cpythonWithGenerators: CommandProject = {
  name: 'CPython',
  prepare: async (tree) => {
    await cpython.fetch(tree)
    await configure(tree)
  },
  // These are the links of its modules. Its generators run an interpreter that holds the time of its build.
  commandHits: 70,
}

/** The first routines in double precision. */
export const lapack: CommandProject = {
  name: 'LAPACK',
  prepare: async (tree) => {
    await copyTree(await debianSource('lapack', '3.12', 'trixie'), tree)
    await copyFile(join(tree, 'make.inc.example'), join(tree, 'make.inc'))
  },
  makeArgs: (tree) => {
    const sources = globSync('d*.f', { cwd: join(tree, 'SRC') }).sort()
    return ['-C', 'SRC', ...sources.slice(0, FORTRAN_SOURCES).map((name) => name.replace(/f$/, 'o'))]
  },
  commandHits: FORTRAN_SOURCES,
}

/** A project's tree, configured for `TREE`. Made once and kept; copy it before use. */
export async function configuredTree({ name, prepare }: CommandProject): Promise<string> {
  const kept = join(COMMANDS_FOLDER, name, 'configured')
  await mkdir(MACHINE_FOLDER, { recursive: true })
  if (existsSync(kept)) return kept
  await prepare(TREE)
  await mkdir(dirname(kept), { recursive: true })
  await rename(TREE, kept)
  return kept
}

async function configure(tree: string, ...options: readonly string[]): Promise<void> {
  await mustRun(['./configure', ...options], { cwd: tree, env: { PATH: SYSTEM_PATH }, timeoutMs: CONFIGURE_MAX_MS })
}
