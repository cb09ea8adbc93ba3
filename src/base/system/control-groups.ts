import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** Reads a system file as text; throws if it does not exist. */
export type ReadSystemFile = (path: string) => string

export const readSystemFile: ReadSystemFile = (path) => readFileSync(path, 'utf8')

/** The cgroup of this process for one controller. */
export interface ControlGroup {
  /** The cgroup path, such as `/builds/one`. */
  readonly path: string
  /** The directories of the cgroup and its ancestors, up to the root visible to this process. */
  readonly folders: readonly string[]
}

/**
 * Finds this process's cgroup for a controller; undefined if that is not mounted. In cgroup v1 each controller has its
 * own hierarchy, in v2 all share one. Throws if there is no /proc. See cgroups(7).
 */
export function controlGroup(controller: string, read: ReadSystemFile): ControlGroup | undefined {
  const mounts = read('/proc/self/mounts').split('\n').map(mountOf)
  const groups = read('/proc/self/cgroup').split('\n').map(groupOf)
  const own = groups.find(({ controllers }) => controllers.includes(controller)) ?? groups.find(({ id }) => id === '0')
  const mount = mounts.find(({ type, options }) =>
    own?.id === '0' ? type === 'cgroup2' : type === 'cgroup' && options.includes(controller),
  )
  if (own === undefined || mount === undefined) return undefined
  // In a container the path may be the host's and not exist; the container's own cgroup is then the visible root.
  return { path: own.path, folders: upwards(own.path).map((path) => join(mount.path, path)) }
}

/** Parses a line of /proc/mounts. */
export function mountOf(line: string) {
  const [, path = '', type = '', options = ''] = line.split(' ')
  return { path, type, options: options.split(',') }
}

function groupOf(line: string) {
  const [id = '', controllers = '', path = '/'] = line.split(/:([^:]*):(.*)/s)
  return { id, controllers: controllers.split(','), path }
}

/** `/a/b`, `/a`, `/`. */
function upwards(path: string): readonly string[] {
  const above = dirname(path)
  return above === path ? [path] : [path, ...upwards(above)]
}
