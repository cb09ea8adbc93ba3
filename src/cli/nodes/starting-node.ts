import { readdirSync, readlinkSync } from 'node:fs'
import { basename } from 'node:path'
import { ifThere } from '../../base/files/if-there.ts'
import { stateFolder } from '../../base/state/state-folder.ts'
import { databaseHome } from '../../base/system/user-home.ts'
import type { Context } from '../command.ts'
import { commandOf, environmentOf, isOwnProcess } from './processes.ts'
import { nodeStarting } from './start-lock.ts'

/**
 * Finds a process that is starting this user's node. On a busy machine it may take seconds to acquire the start lock,
 * so on Linux the process list is searched too.
 */
export async function startingNode({ stateDirectory, env, cwd }: Context): Promise<number | undefined> {
  const locked = await nodeStarting(stateDirectory)
  if (locked !== undefined || process.platform !== 'linux') return locked
  const folderFor = (env: NodeJS.ProcessEnv, cwd: string | undefined) =>
    cwd && stateFolder({ platform: 'linux', env, cwd, homeFolder: databaseHome() })
  const ours = [stateDirectory, folderFor(env, cwd)]
  const isOurs = (pid: number) =>
    ours.includes(
      folderFor(
        environmentOf(pid),
        ifThere(() => readlinkSync(`/proc/${pid}/cwd`)),
      ),
    )
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name))
  return pids.map(Number).find((pid) => pid !== process.pid && isStart(pid) && isOurs(pid))
}

/** Whether this is our user's `hg node start`. */
function isStart(pid: number): boolean {
  const argv = commandOf(pid) ?? []
  const at = argv.findIndex((word, index) => word === 'node' && argv[index + 1] === 'start')
  return PROGRAMS.has(basename(argv[at - 1] ?? '')) && isOwnProcess(pid)
}

const PROGRAMS: ReadonlySet<string> = new Set(['hg', 'hg.js', 'hg.ts'])
