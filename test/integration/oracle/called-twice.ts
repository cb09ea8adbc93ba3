import assert from 'node:assert/strict'
import { execFile, execFileSync } from 'node:child_process'
import { mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { JobStatus } from '../../../src/status/job-listing.ts'
import { onMachinesFileSystem } from '../../lab/large-machine.ts'
import { type Called, call } from './call.ts'
import { type FolderSnapshot, folderSnapshot, PROJECT_TIME_MS, snapshotDifferences } from './folder-snapshot.ts'
import { linkTree } from './link-tree.ts'
import { machineEnvironment, type OracleMesh } from './oracle-mesh.ts'
import type { OracleRow, Place, Situation } from './oracle-table.ts'
import { withoutDebugInfo } from './without-debug-info.ts'

export interface CalledTwice {
  /** How the call through the mesh ended otherwise than the plain one, a sentence each. */
  readonly differences: readonly string[]
  /** What the agent noted. */
  readonly jobs: readonly JobStatus[]
  /** What the call through the mesh said, for failure messages. */
  readonly said: string
}

export interface TwiceComponents {
  readonly mesh: OracleMesh
  /** A folder with the project in it. */
  readonly project: string
  /** Folders are made here. */
  readonly root: string
  /** What earlier meshes were held against, and this one can be, too. */
  readonly plainCalls: Map<OracleRow, PlainCall>
  /** Those of `hgbuild`. By default, it bypasses the cache and does not fall back. */
  readonly options?: readonly string[]
  /** Called before the folder of a call is removed. */
  readonly onEnded?: (jobs: readonly JobStatus[]) => Promise<unknown>
}

export interface PlainCall {
  /** The folder it was made in: paths are part of what compilers write. */
  readonly home: string
  /** When it began: `__DATE__` is part of it, too. */
  readonly day: string
  readonly called: Called
  readonly files: FolderSnapshot
}

const HGBUILD = join(import.meta.dirname, '../../../bin/hgbuild')
/** Far more than rows that run at once have. */
const JOBS_RECENT = 50
let calls = 0

/** Calls one command plainly and then through the mesh, in the same folder, which is as new both times. */
export async function calledTwice(components: TwiceComponents, row: OracleRow, place: Place): Promise<CalledTwice> {
  const day = today(row)
  const { plainCalls } = components
  if (plainCalls.get(row)?.day !== day) plainCalls.delete(row)
  const compared = await compareCalls(components, row, place, day)
  // Calls on both sides of midnight are right to differ.
  return today(row) === day ? compared : calledTwice(components, row, place)
}

/** In the time zone of a row. */
function today({ situation: { env } }: OracleRow): string {
  if (env['TZ'] === undefined) return new Date().toDateString()
  return execFileSync('date', ['+%F'], { env: { ...machineEnvironment(), TZ: env['TZ'] }, encoding: 'utf8' })
}

async function compareCalls(
  { mesh, project, root, plainCalls, options, onEnded }: TwiceComponents,
  row: OracleRow,
  place: Place,
  day: string,
): Promise<CalledTwice> {
  const { tool, situation } = row
  calls += 1
  const build = `oracle-${calls}`
  const known = plainCalls.get(row)
  const home = known?.home ?? join(root, String(calls))
  const pristine = `${home}.pristine`
  const cwd = join(home, situation.folder)
  const script = `${home}.sh`
  const args = row.args.map((arg) => inFolder(arg, cwd))
  const variables = Object.entries(situation.env).map(([name, value]) => [name, inFolder(value, cwd)])
  const env = { ...machineEnvironment(), PWD: cwd, ...Object.fromEntries(variables) }
  const inPlace = { cwd, stdin: stdinFrom(situation.folder, 'stdin.c'), script }
  const callPlainly = async (): Promise<PlainCall> => {
    if (situation.before !== undefined) {
      await execute('sh', ['-ec', situation.before], { cwd, env })
      await execute('cp', ['-a', home, pristine])
    }
    const called = await call([tool, ...args], { ...inPlace, env }, situation)
    const files = folderSnapshot(home)
    rmSync(home, { recursive: true })
    if (situation.before === undefined) linkTree(project, home)
    else renameSync(pristine, home)
    return { home, day, called, files }
  }
  try {
    linkTree(project, home)
    const plain = known ?? (await callPlainly())
    // What a command makes before may differ each time, and with it what the call makes of that.
    if (situation.before === undefined) plainCalls.set(row, plain)
    const chosen = options ?? ['--no-cache', ...(place.at === 'local' ? [] : ['--no-fallback'])]
    const words = [HGBUILD, '--quiet', ...chosen, tool, ...args]
    return await onMachinesFileSystem(home, async () => {
      const ours = await call(words, { ...inPlace, env: { ...env, ...mesh.env, HG_BUILD: build } }, situation)
      const jobs = await jobsOf(mesh, build, place)
      await onEnded?.(jobs)
      const differences = [
        ...wordDifferences(plain.called, ours, situation),
        ...fileDifferences(plain.files, folderSnapshot(home), place, situation),
      ]
      return { differences, jobs, said: `plainly: ${inWords(plain.called)}\nthrough the mesh: ${inWords(ours)}` }
    })
  } finally {
    for (const made of [home, pristine, script]) rmSync(made, { recursive: true, force: true })
  }
}

const execute = promisify(execFile)

/** `$PWD` stands for the folder of the call. */
function inFolder(word: string, cwd: string): string {
  return word.replaceAll('$PWD', cwd)
}

function stdinFrom(folder: string, file: string): string {
  return folder === '' ? file : `${folder.replaceAll(/[^/]+/g, '..')}/${file}`
}

/** A call whose words are not UTF-8 is sent away before anybody knows what it is for. */
async function jobsOf(mesh: OracleMesh, build: string, place: Place): Promise<readonly JobStatus[]> {
  if (place.at === 'local' && place.reason === 'not-utf8') return mesh.jobsOf(build, JOBS_RECENT)
  // A row names the place of the call's compiles. LTO partitions, and the link of a split call, are jobs of their own.
  const isOwn = ({ subject, reason }: JobStatus) =>
    !subject.includes('(LTO partition') && (place.at === 'local' || reason !== 'not-a-compile')
  const noted = (await mesh.jobsOf(build, JOBS_RECENT)).filter(isOwn)
  assert.notEqual(noted.length, 0, 'the call has a job')
  return noted
}

function wordDifferences(plain: Called, ours: Called, { varying }: Situation): readonly string[] {
  const kinds = varying ? (['ending'] as const) : (['ending', 'stdout', 'stderr'] as const)
  return kinds.filter((kind) => plain[kind] !== ours[kind]).map((kind) => `${kind} differs`)
}

function fileDifferences(
  plain: FolderSnapshot,
  ours: FolderSnapshot,
  place: Place,
  { varying }: Situation,
): readonly string[] {
  const sparing = place.at === 'text' && place.differing === 'debug-info'
  return snapshotDifferences(plain, ours, (path, expected, found) => {
    if (varying || expected.equals(found)) return true
    return sparing && (path.endsWith('.dwo') || withoutDebugInfo(expected).equals(withoutDebugInfo(found)))
  })
}

function inWords({ ending, stdout, stderr }: Called): string {
  return `${ending}\n${(stdout + stderr).slice(0, 2_000)}`
}

/** The files of a project, all as old as each other: `__TIMESTAMP__` tells their age. */
export function writeProject(
  root: string,
  files: ReadonlyMap<string, string | Buffer>,
  links: ReadonlyMap<string, string>,
): void {
  mkdirSync(root, { recursive: true })
  for (const [name, text] of files) {
    const path = Buffer.concat([Buffer.from(`${root}/`), Buffer.from(name, 'latin1')])
    const folder = path.subarray(0, path.lastIndexOf('/'))
    mkdirSync(folder, { recursive: true })
    writeFileSync(path, text, 'latin1')
  }
  for (const [name, target] of links) symlinkSync(target, join(root, name))
  execFileSync('find', [root, '-exec', 'touch', '-h', '-d', `@${PROJECT_TIME_MS / 1000}`, '{}', '+'])
}
