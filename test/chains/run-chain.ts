import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { isStats, type Stats } from '../../src/status/job-listing.ts'
import { linesOf } from '../builds/unlike-lines.ts'
import { type FolderSnapshot, folderSnapshot, PROJECT_TIME_MS } from '../integration/oracle/folder-snapshot.ts'
import { BIN } from '../integration/unchecked-paths/tested-node.ts'
import { runCommand } from '../lab/command.ts'
import { askNode, flushCalls, flushNodes } from '../lab/nodes.ts'
import { type Chain, hasFeature, wordsBefore } from './chain.ts'
import type { Container } from './container.ts'
import { killNewOrphans, newOrphans, processesOf } from './processes.ts'
import { projectFiles } from './project.ts'

/** All that one build did. */
export interface Outcome {
  /** `exit 0`, or `hang`. */
  readonly ending: string
  readonly stdout: string
  readonly stderr: string
  readonly files: FolderSnapshot
  /** A line for each run of a program, as the programs have recorded it. */
  readonly runs: readonly string[]
  /** The project's files that strace saw opened. */
  readonly traced: readonly string[]
  /** The names of the processes that remain. */
  readonly processes: readonly string[]
  /** The numbers of compiles that the worker ran, and that the cache answered. */
  readonly remote: number
  readonly cached: number
  /** Why other calls ran locally. */
  readonly reasons: readonly string[]
}

/** However busy the machine, a build takes less unless it hangs. */
const BUILD_MAX_MS = 90_000
const DIRECTORIES = ['build/project', 'build/sdk', 'build/sdk-next', 'build/tmp', 'records']

/** Builds the project from scratch. A plain build has the same chain without `hgbuild`. */
export async function runChain(
  container: Container,
  chain: Chain,
  salt: number,
  way: 'plain' | 'hgbuild',
): Promise<Outcome> {
  const { shared, client } = container
  const withPaths = (text: string) => text.replaceAll('@/', `${shared}/`)
  const hgbuild = [join(BIN, 'hgbuild'), '--quiet', ...(hasFeature(chain, '+commands') ? ['--cache-commands'] : [])]
  const middle = [...(way === 'hgbuild' ? hgbuild : []), ...wordsBefore(chain, 'make')]
  const [beforeMake, inRecipes] = hasFeature(chain, '+each-compile') ? [[], middle] : [middle, []]
  writeProject(shared, projectFiles(chain, salt, [...inRecipes, ...wordsBefore(chain, 'compiler')]), withPaths)
  if (hasFeature(chain, '+commands') && !hasFeature(chain, '+parallel')) recordRunsInProject(shared)
  const command = [
    ...wordsBefore(chain, 'hgbuild'),
    ...beforeMake,
    'make',
    ...(hasFeature(chain, '+parallel') ? ['-j2'] : []),
  ]
  const statsBefore = await askNode(client, 'stats', isStats)
  const before = processesOf(container)
  // An orphan outside the command's process group can keep its streams open.
  const deadline = setTimeout(() => void killNewOrphans(container, before), BUILD_MAX_MS + 1000)
  const result = await runCommand([...container.enter(join(shared, 'build/project')), ...command.map(withPaths)], {
    env: { ...container.env, TMPDIR: join(shared, 'build/tmp') },
    stderr: hasFeature(chain, '+terminal') ? 'terminal' : 'pipe',
    timeoutMs: BUILD_MAX_MS,
  })
  clearTimeout(deadline)
  // The node takes ccache's link in its PATH for the compiler, answers in its place and queries it: see docs/recipes.md.
  const isCcacheCompiler = chain.slice(0, chain.indexOf('hgbuild')).includes('ccache-in-path')
  await (isCcacheCompiler ? flushNodes(client) : flushCalls(client))
  if (isCcacheCompiler) rmSync(join(shared, 'records/ccache'), { force: true })
  // A user without a node keeps the lock files of local slots there: see docs/protocols/launcher.md.
  rmSync(join(shared, 'build/tmp/hybridgrid-65534'), { recursive: true, force: true })
  const stats = await askNode(client, 'stats', isStats)
  const processes = newOrphans(container, before).map(({ name }) => name)
  await killNewOrphans(container, before)
  return {
    ending: result.ms >= BUILD_MAX_MS ? 'hang' : `exit ${result.exitCode ?? 'by a signal'}`,
    stdout: withoutRandomNames(result.stdout),
    stderr: withoutRandomNames(result.stderr),
    files: folderSnapshot(join(shared, 'build')),
    ...readRecords(join(shared, 'records')),
    processes,
    remote: fromWorker(stats) - fromWorker(statsBefore),
    cached: stats.cached - statsBefore.cached,
    reasons: Object.keys(stats.byReason).filter((reason) => stats.byReason[reason] !== statsBefore.byReason[reason]),
  }
}

/** The worker may have compiled a source as soon as it was saved. The build then counts that as a hit. */
function fromWorker({ remote, ahead }: Stats): number {
  return remote + (ahead?.['used'] ?? 0)
}

/** Removes what the last build made. Sources that are already right stay untouched, so that call records remain valid. */
function writeProject(
  shared: string,
  files: Readonly<Record<string, string>>,
  withPaths: (text: string) => string,
): void {
  const wanted = new Map(Object.entries(files).map(([name, text]) => [join(shared, 'build', name), withPaths(text)]))
  for (const directory of DIRECTORIES.map((name) => join(shared, name))) {
    mkdirSync(directory, { recursive: true })
    chmodSync(directory, 0o777) // Some chains change the user.
    for (const path of readdirSync(directory).map((name) => join(directory, name))) {
      if (wanted.has(path) && wanted.get(path) === readFileSync(path, 'utf8')) wanted.delete(path)
      else rmSync(path, { recursive: true })
    }
  }
  for (const [path, text] of wanted) {
    writeFileSync(path, text)
    utimesSync(path, PROJECT_TIME_MS / 1000, PROJECT_TIME_MS / 1000)
  }
  writeFileSync(join(shared, 'records/runs'), '')
  chmodSync(join(shared, 'records/runs'), 0o666)
}

/** A command that writes elsewhere is never cached. Now a hit has to append the lines of the programs that it stands for. */
function recordRunsInProject(shared: string): void {
  renameSync(join(shared, 'records/runs'), join(shared, 'build/project/runs'))
  symlinkSync('../build/project/runs', join(shared, 'records/runs'))
}

/** gcc's temporary files have other names in each plain build too. */
function withoutRandomNames(text: string): string {
  return text.replaceAll(/\/cc[A-Za-z0-9]{6}\b/g, '/RANDOM')
}

function readRecords(directory: string): Pick<Outcome, 'runs' | 'traced'> {
  const read = (name: string) => (existsSync(join(directory, name)) ? readFileSync(join(directory, name), 'utf8') : '')
  const calls = linesOf(read('strace'))
  const matches = (lines: readonly string[], pattern: RegExp) => lines.flatMap((line) => pattern.exec(line)?.[1] ?? [])
  const entries: readonly { arguments: readonly string[] }[] = JSON.parse(read('bear') || '[]')
  return {
    runs: [
      ...linesOf(read('runs')),
      ...matches(linesOf(read('ccache')), /^# (.*)/).map((source) => `ccache ${source}`),
      ...matches(calls, /execve\("[^"]*\/cc1(?:plus)?".* "(\w+\.c(?:pp)?)"/).map((source) => `cc1 ${source}`),
      ...entries.map((entry) => `Bear saw ${entry.arguments.join(' ')}`),
    ],
    traced: [...new Set(matches(calls, /open(?:at)?\(.*["/]((?:main|extra)\.c|twice\.cpp|(?:salt|level)\.h)"/))],
  }
}
