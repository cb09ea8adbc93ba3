import type { RunRequest } from '../action/runner.ts'
import { isOnDrive } from '../base/paths/windows-path.ts'
import { isAbsolutePath, type JobPaths, pathRefused } from './job-paths.ts'

/**
 * Rewrites the arguments for an unconfined compile, whose directory acts as `/`. Absolute paths are redirected into it
 * and mapped back in debug information, so the object is byte-identical to a local one. Throws if that is impossible.
 */
export function plainArguments(
  { args, cwd, files, outputs, mayRecordPaths }: Omit<RunRequest, 'compiler' | 'env'>,
  root: string,
  paths: Pick<JobPaths, 'cwd'>,
): readonly string[] {
  const absolute = new Set([...files.map(({ path }) => path), ...outputs].filter(isAbsolutePath))
  const recording = args.filter((argument) => RECORDS_PATHS.test(argument))
  // With relative paths and a given directory for the debug information, nothing names the sandbox.
  const namesDirectory = absolute.size === 0 && recording.some((arg) => /^-fdebug-compilation-dir=./.test(arg))
  if (namesDirectory && recording.every((arg) => /^-f(?:debug|file|macro)-/.test(arg))) return args
  const isMapped = !mayRecordPaths && recording.length > 0
  if (isMapped && (isOnDrive(cwd) || !recording.every((arg) => PREFIX_MAP.test(arg))))
    throw pathRefused('an option writes the working directory into the object')
  for (const path of absolute)
    if (!args.includes(path)) throw pathRefused('an absolute path is not a separate argument')
  const mapsFor = (names: readonly string[], top: string) =>
    isMapped ? names.map((name) => composedMap(top, name, recording)) : prefixMaps(names, top)
  if (absolute.size === 0) return [...mapsFor([cwd], root), ...args]
  const top = pathToRoot(paths.cwd)
  const maps = [...mapsFor([cwd], root), ...mapsFor([...absolute], top)]
  return [...maps, ...args.map((arg) => (absolute.has(arg) ? inSandbox(arg, top) : arg))]
}

const PREFIX_MAP = /^-f(debug|file|macro)-prefix-map=([^=]+)=([^=]*)$/

/**
 * Maps a path in the sandbox to what the client's own maps make of it, since a compiler applies only one map to a path.
 * Throws where compilers differ: in which of several maps they take, and in whether one may end within a name.
 */
function composedMap(top: string, path: string, clientMaps: readonly string[]): string {
  const maps = clientMaps.flatMap((arg) => {
    const [, kind, from = '', to = ''] = PREFIX_MAP.exec(arg) ?? []
    return kind === 'macro' ? [] : { from, to }
  })
  const matching = maps.filter(({ from }) => path.startsWith(from))
  const [mapped = path, ...others] = new Set(matching.map(({ from, to }) => to + path.slice(from.length)))
  const isClear =
    matching.every(({ from }) => from.endsWith('/') || `${path}/`.startsWith(`${from}/`)) &&
    !maps.some(({ from }) => (top + path).startsWith(from))
  if (others.length > 0 || !isClear || path.includes('=')) throw pathRefused('it is unclear which prefix map applies')
  return `-fdebug-prefix-map=${top}${path}=${mapped}`
}

/**
 * The relative path from the working directory to the root, since the compile's user may lack access to the root's
 * parents. The odd spelling keeps its prefix map from matching any other path.
 */
function pathToRoot(cwd: string): string {
  const [first, ...folders] = cwd.split('/').filter((part) => part !== '')
  if (first === undefined) throw pathRefused('the working directory is the root')
  return `..//${folders.map(() => '../').join('')}.`
}

/** The prefix maps from the sandbox back to the client's root, or to its drives if the client runs Windows. */
function prefixMaps(paths: readonly string[], root: string): readonly string[] {
  const drives = new Set(paths.filter(isOnDrive).map((path) => path.charAt(0)))
  if (drives.size === 0) return [`-fdebug-prefix-map=${root}=`]
  // If a drive appears in both cases, the map would restore only one of them.
  if (new Set([...drives].map((drive) => drive.toUpperCase())).size < drives.size)
    throw pathRefused('a drive letter is used in both cases')
  return [...drives].map((drive) => `-fdebug-prefix-map=${root}/${drive.toUpperCase()}=${drive}:`)
}

function inSandbox(path: string, root: string): string {
  return isOnDrive(path) ? `${root}/${path.charAt(0).toUpperCase()}${path.slice(2)}` : root + path
}

/**
 * The client's own prefix maps, and options that record paths outside debug information.
 */
const RECORDS_PATHS =
  /^(?:-f[\w-]+-prefix-(?:map|path)=|-fdebug-compilation-dir|-fcoverage|-fprofile|-ftest-coverage|--?coverage|-frecord-|-grecord-)/
