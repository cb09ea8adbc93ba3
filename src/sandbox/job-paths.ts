import { posix } from 'node:path'
import { RunnerError, type RunRequest } from '../action/runner.ts'
import { isGuarded, NOTHING_MORE, type ShownFolders } from '../action/shown-paths.ts'
import { followLinks } from '../action/tree-links.ts'
import { PATH_MAX_BYTES } from '../base/limits/limits.ts'
import { hasDotParts } from '../base/paths/dot-parts.ts'
import { belowOneRoot, isNameOnWindows, isOnDrive } from '../base/paths/windows-path.ts'

/** A run's paths as the compile sees them: absolute, normalized, and with symlinks resolved. */
export interface JobPaths {
  readonly cwd: string
  /** Writable directories that exist when the compile starts. */
  readonly folders: readonly string[]
  /** In the order of the request. */
  readonly files: readonly string[]
  readonly outputs: readonly string[]
}

/**
 * Resolves a request's paths. Throws `RunnerError` for any that could alter the compiler: a client's library, specs
 * file or preload list next to the real ones would be executed.
 */
export function jobPaths(
  request: RunRequest,
  shown: ShownFolders,
  platform: NodeJS.Platform = process.platform,
): JobPaths {
  const fromWindows = isOnDrive(request.cwd)
  const toPosix = (given: string) => {
    const path = fromWindows ? belowOneRoot(given) : given
    if (platform === 'win32' && !isNameOnWindows(path)) throw pathRefused('a path is not valid on Windows')
    return path
  }
  const cwd = toPosix(request.cwd)
  if (!posix.isAbsolute(cwd)) throw pathRefused('the working directory is not absolute')
  const links = new Map(request.tree?.links.map(({ path, target }) => [path, target]))
  const at = (given: string) => {
    const path = toPosix(given)
    const reached = followLinks(posix.isAbsolute(path) ? path : `${cwd}/${path}`, links)
    if (reached === undefined) throw pathRefused('symlinks form a loop')
    if (path.includes('\0') || Buffer.byteLength(reached) > PATH_MAX_BYTES - ROOT_PREFIX_BYTES)
      throw pathRefused('a path is too long or contains a NUL')
    if (isGuarded(reached, shown)) throw pathRefused('a path is in a protected directory')
    return reached.length > 1 && reached.endsWith('/') ? reached.slice(0, -1) : reached
  }
  const files = request.files.map(({ path }) => at(path))
  const outputs = request.outputs.map(at)
  const workingDirectory = at('.')
  const further = (request.folders ?? []).map(at)
  const folders = [
    ...new Set([workingDirectory, ...files.map(posix.dirname), ...outputs.map(posix.dirname), ...further]),
  ]
  return { cwd: workingDirectory, folders, files, outputs }
}

/** Like `jobPaths` for an unconfined run, whose directory acts as `/` and must not be escaped. */
export function plainJobPaths(request: RunRequest, platform: NodeJS.Platform = process.platform): JobPaths {
  if (request.tree !== undefined) throw pathRefused('a tree needs a sandbox')
  const paths = jobPaths(request, NOTHING_MORE, platform)
  const depth = paths.cwd.split('/').filter((part) => part !== '').length
  for (const path of [...request.outputs, ...(request.folders ?? []), ...request.files.map((file) => file.path)]) {
    const named = isOnDrive(request.cwd) ? belowOneRoot(path) : path
    // The compiler gets this path verbatim behind a prefix: see plain-arguments.ts.
    if (isAbsolutePath(path) && hasDotParts(named)) throw pathRefused('an absolute path with . or .. needs a sandbox')
    const climbed = posix.normalize(named).split('/')
    if (climbed.filter((part) => part === '..').length > depth) throw pathRefused('a path escapes the sandbox')
  }
  return paths
}

/** Whether a client's path is absolute, in POSIX or Windows form. */
export function isAbsolutePath(path: string): boolean {
  return posix.isAbsolute(path) || isOnDrive(path)
}

/** Bytes reserved for the sandbox's root, which prefixes every path as seen from outside. */
const ROOT_PREFIX_BYTES = 64

export function pathRefused(message: string): RunnerError {
  return new RunnerError({ code: 'RUNNER_PATH_REFUSED' }, message)
}
