import { posix } from 'node:path'
import { isInstalled } from '../../../action/shown-paths.ts'
import { amongDrives } from '../../../base/paths/windows-path.ts'

/** The parts of a call that contain paths. */
interface CallPaths {
  readonly cwd: string
  readonly args: readonly string[]
  readonly folders: readonly string[]
  readonly files: readonly { readonly path: string }[]
  readonly outputs: readonly string[]
}

/**
 * Makes a call's project paths relative to the working directory. A worker without a sandbox uses an ordinary directory
 * in place of `/`, which an absolute path would escape.
 */
export function withRelativePaths<T extends CallPaths>(call: T): T {
  const toRelative = (path: string) => relative(call.cwd, path)
  return {
    ...call,
    args: call.args.map((arg) => {
      const [, option = '', path] = PATH_ARG.exec(arg) ?? []
      return path === undefined ? arg : option + toRelative(path)
    }),
    folders: call.folders.map(toRelative),
    files: call.files.map((file) => ({ ...file, path: toRelative(file.path) })),
    outputs: call.outputs.map(toRelative),
  }
}

/**
 * Makes the arguments of a Windows call portable: forward slashes, and paths relative to `cwd`, which has the form
 * `/C:/code`. Macro definitions keep their backslashes.
 */
export function withoutDrives(cwd: string, args: readonly string[]): readonly string[] {
  return args.map((arg, at) => {
    if (arg.startsWith('-D') || args[at - 1] === '-D') return arg
    const slashed = arg.replaceAll('\\', '/')
    const [, option = '', path] = /^(-[\w,-]*?)?([A-Za-z]:\/.*)$/.exec(slashed) ?? []
    return path === undefined ? slashed : option + relative(cwd, amongDrives(cwd, path))
  })
}

function relative(cwd: string, path: string): string {
  return posix.isAbsolute(path) && !isInstalled(path) ? posix.relative(cwd, path) || '.' : path
}

/** An absolute path, alone or joined to an option that takes one. */
const PATH_ARG = /^(-I|-L|-isystem|-iquote|-idirafter|-include|-imacros|-o|-MF|-Wp,-MM?D,)?(\/[^,]*)$/
