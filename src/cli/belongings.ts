import { existsSync } from 'node:fs'
import { basename, dirname, isAbsolute, join } from 'node:path'
import { namesIn } from '../base/files/if-there.ts'
import { privateFolder } from '../base/files/private-folder.ts'
import { TEMPORARY_NAME } from '../base/files/temporary-folder.ts'
import { STARTING_FOLDER } from '../base/launcher/launcher-constants.ts'
import { DIGESTS_NAME, REPORTS_NAME, STATE_NAME } from '../base/launcher/record-constants.ts'
import { FORMAT_VERSIONS } from '../base/state/format-versions.ts'
import { compilersRoots } from './wrappers/compilers-root.ts'

/** A file or directory that hybridgrid created for a user outside its package. */
export interface Belonging {
  readonly path: string
  readonly what: string
  /** Set if the user's nodes in other state directories use it too. */
  readonly isShared?: true
}

export interface BelongingsInit {
  readonly stateDirectory: string
  readonly env: NodeJS.ProcessEnv
  /** The user's home directory. */
  readonly userHome: string | undefined
  readonly userId: number
}

/**
 * Lists everything that hybridgrid has stored for a user. The mesh key is listed first and separately, because other
 * machines may need it. If the default state directory belongs to another machine's node, only `stateDirectory` is
 * ours.
 */
export function belongings({ stateDirectory, env, userHome, userId }: BelongingsInit): readonly Belonging[] {
  const named = env.XDG_CACHE_HOME ?? ''
  const cache = isAbsolute(named) ? named : join(userHome ?? '/', '.cache')
  const runtime = runtimeFolders(env, userId)
  const own = [privateFolder(stateDirectory), `${privateFolder(stateDirectory)}-compilers`].map((path) =>
    basename(path),
  )
  const shared = [
    { path: join(cache, 'hybridgrid'), what: 'programs built for this machine' },
    ...runtime.map((folder) => ({ path: join(folder, 'slots'), what: 'the locks of builds without a node' })),
  ]
  const all = [
    ...['mesh.key', 'auto-mesh.key'].map((name) => ({ path: join(stateDirectory, name), what: 'the mesh key' })),
    ...oursIn(stateDirectory, (name) => !env.HG_HOME || isState(name), 'settings, identity, logs, cache'),
    ...compilersRoots(stateDirectory)
      .filter((path) => ![stateDirectory, dirname(privateFolder(stateDirectory))].includes(dirname(path)))
      .map((path) => ({ path, what: 'compiler wrappers' })),
    ...runtime.flatMap((folder) => own.map((name) => ({ path: join(folder, name), what: 'sockets and wrappers' }))),
    ...shared.map((each) => ({ ...each, isShared: true as const })),
  ]
  const isFirst = ({ path }: Belonging, at: number) => all.findIndex((each) => each.path === path) === at
  return all.filter(isFirst).filter(({ path }) => existsSync(path))
}

/** The temporary directories that all nodes of a user share. */
export function runtimeFolders(env: BelongingsInit['env'], userId: number): readonly string[] {
  return ['/tmp', env.TMPDIR || '/tmp'].map((folder) => join(folder, `hybridgrid-${userId}`))
}

/** The whole directory if it holds only our files; otherwise just our entries in it. */
function oursIn(folder: string, isOurs: (name: string) => boolean, what: string): readonly Belonging[] {
  const names = namesIn(folder)
  const ours = names.filter(isOurs)
  return ours.length === names.length
    ? [{ path: folder, what }]
    : ours.map((name) => ({ path: join(folder, name), what }))
}

const STATE = new Set([
  ...Object.keys(FORMAT_VERSIONS).filter((name) => !name.includes(' ')), // Those with a space describe a file.
  DIGESTS_NAME,
  REPORTS_NAME,
  STARTING_FOLDER,
  STATE_NAME,
  TEMPORARY_NAME,
  'agent.sock',
  'auto-mesh.key',
  'compilers',
  'config.toml',
  'file-view',
  'format',
  'logs',
  'machine',
  'mesh.key',
  'private-mesh', // Written by versions up to 0.9.0.
  'serial-builds.json', // Written by versions up to 0.3.0.
  'service-variables.cjs',
  'service.xml',
  'settings',
  'start.lock',
  'steps',
  'work',
])

/** Whether an entry of a state directory is ours. */
export function isState(name: string): boolean {
  return (
    STATE.has(name) ||
    /^(identity(-\w+)?\.key|(history|includes|outputs|recipes|result-folders|sources)\.sqlite.*)$/.test(name)
  )
}
