import { posix, win32 } from 'node:path'

/** The inputs that determine the state directory. */
export interface StateFolderInputs {
  readonly platform: NodeJS.Platform
  readonly env: Readonly<Record<string, string | undefined>>
  /** The home directory from the user database, used if the environment has none. Not every user has an entry. */
  readonly homeFolder: string | undefined
  /** The base of a relative `HG_HOME`. */
  readonly cwd: string
}

/**
 * The absolute directory for a node's identity, cache, socket, logs and settings: `HG_HOME`, or the platform's default.
 * Undefined for a user without a home directory. Mirrored in agent-socket.c, so it must stay simple.
 */
export function stateFolder(inputs: StateFolderInputs): string | undefined {
  const { platform, env, cwd } = inputs
  const path = platform === 'win32' ? win32 : posix
  // PowerShell, Dockerfiles and service definitions do not expand `~`.
  const isBelowHome = (platform === 'win32' ? /^~[/\\]/ : /^~\//).test(env.HG_HOME ?? '')
  if (isBelowHome && userHome(inputs) !== undefined) return `${userHome(inputs)}${env.HG_HOME?.slice(1)}`
  if (env.HG_HOME) return path.isAbsolute(env.HG_HOME) ? env.HG_HOME : path.join(cwd, env.HG_HOME)
  if (platform === 'win32' && env.LOCALAPPDATA) return path.join(env.LOCALAPPDATA, 'hybridgrid')
  // The XDG Base Directory Specification says to ignore a relative path.
  const state = USUAL_PLACES[platform] === undefined ? env.XDG_STATE_HOME : undefined
  if (state && path.isAbsolute(state)) return path.join(state, 'hybridgrid')
  const user = userHome(inputs)
  return user === undefined ? undefined : path.join(user, ...(USUAL_PLACES[platform] ?? XDG_PLACE), 'hybridgrid')
}

/** The user's home directory. `HOME` may be set but unusable: empty in cron jobs, or relative by mistake. */
export function userHome({ platform, env, homeFolder }: Omit<StateFolderInputs, 'cwd'>): string | undefined {
  const path = platform === 'win32' ? win32 : posix
  const named = platform === 'win32' ? env.USERPROFILE : env.HOME
  return [named, homeFolder].find((folder) => folder !== undefined && path.isAbsolute(folder))
}

const XDG_PLACE = ['.local', 'state']
const USUAL_PLACES: Partial<Record<NodeJS.Platform, readonly string[]>> = {
  win32: ['AppData', 'Local'],
  darwin: ['Library', 'Application Support'],
}
