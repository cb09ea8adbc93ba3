import { readdirSync, readlinkSync, statSync } from 'node:fs'
import { basename } from 'node:path'
import { fileView } from '../../base/files/file-view.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { stateFolder } from '../../base/state/state-folder.ts'
import { databaseHome } from '../../base/system/user-home.ts'
import type { Context } from '../command.ts'
import { commandOf, environmentOf } from './processes.ts'
import { nodeStarting, startsNode } from './start-lock.ts'

/**
 * Finds a process that is starting this user's node. On a busy machine it may take seconds to acquire the start lock,
 * so on Linux the process list is searched too.
 */
export async function startingNode({
  stateDirectory,
  env,
  cwd,
}: Pick<Context, 'stateDirectory' | 'env' | 'cwd'>): Promise<number | undefined> {
  const locked = await nodeStarting(stateDirectory, { starts: startsNode })
  if (locked !== undefined || process.platform !== 'linux') return locked
  const stateDirectories = [
    stateDirectory,
    stateFolder({ platform: process.platform, env, cwd, homeFolder: databaseHome() }),
  ]
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name))
  return pids
    .map(Number)
    .find((pid) => pid !== process.pid && isStart(pid) && stateDirectories.includes(stateDirectoryOf(pid)))
}

/**
 * Whether this is our user's `hg node start` on the same file system view: containers reuse paths for other
 * directories.
 */
function isStart(pid: number): boolean {
  const argv = commandOf(pid) ?? []
  const at = argv.findIndex((word, index) => word === 'node' && argv[index + 1] === 'start')
  if (!PROGRAMS.has(basename(argv[at - 1] ?? ''))) return false
  return (
    ifThere(() => statSync(`/proc/${pid}`).uid) === process.getuid?.() && ifThere(() => fileView(pid)) === fileView()
  )
}

const PROGRAMS: ReadonlySet<string> = new Set(['hg', 'hg.js', 'hg.ts'])

function stateDirectoryOf(pid: number): string | undefined {
  const cwd = ifThere(() => readlinkSync(`/proc/${pid}/cwd`))
  const env = Object.fromEntries(environmentOf(pid))
  return cwd === undefined
    ? undefined
    : stateFolder({ platform: process.platform, env, cwd, homeFolder: databaseHome() })
}
