import { statSync } from 'node:fs'
import { delimiter, dirname, isAbsolute, join, resolve } from 'node:path'
import { resolveUserPath } from '../../base/launcher/user-path.ts'
import { SETTINGS } from '../../node/settings/settings-table.ts'
import type { Context } from '../command.ts'
import { packageFolder, programCommand } from '../package-folder.ts'
import type { ServiceProgram } from './service-program.ts'

/** Variables other than settings that determine where a node keeps its files. */
const LOCATION_VARIABLES = ['HG_HOME', 'HOME', 'XDG_STATE_HOME', 'XDG_CACHE_HOME', 'TMPDIR']
/** These may be relative to the directory in which the service was installed. */
const PATH_VARIABLES = ['HG_HOME', SETTINGS.meshKey.variable]

/**
 * Describes `hg node start` with these arguments and the current environment, for a service. A service starts in
 * another directory with a minimal environment, so paths are made absolute and PATH is passed explicitly.
 */
export function nodeProgram(args: readonly string[], { env, cwd }: Pick<Context, 'env' | 'cwd'>): ServiceProgram {
  const start = ['node', 'start', ...args.map((word, at) => withAbsolutePath(args[at - 1], word, cwd))]
  const settings = Object.values(SETTINGS).map(({ variable }) => variable)
  const pick = (names: readonly string[]) =>
    Object.fromEntries(
      names.flatMap((name) => {
        const value = env[name]
        return value ? [[name, PATH_VARIABLES.includes(name) ? resolveUserPath(cwd, value) : value]] : []
      }),
    )
  if (process.platform === 'win32') {
    // A scheduled task inherits the user's variables, including PATH.
    return { command: [...programCommand('hg'), ...start, '--detach'], variables: pick(['HG_HOME', ...settings]) }
  }
  // Go through bin/hg, which finds the right programs even after the package is upgraded.
  const script = join(resolve(cwd, env.HG_PACKAGE || packageFolder), 'bin', 'hg')
  const path = [dirname(process.execPath), ...(env.PATH ?? '').split(delimiter).filter(isAbsolute)]
  return {
    command: ['/bin/sh', script, ...start],
    variables: { ...pick([...LOCATION_VARIABLES, ...settings]), PATH: [...new Set(path)].join(delimiter) },
  }
}

function withAbsolutePath(before: string | undefined, word: string, cwd: string): string {
  const flag = `--${SETTINGS.meshKey.flag}`
  if (before === flag) return resolveUserPath(cwd, word)
  return word.startsWith(`${flag}=`) ? `${flag}=${resolveUserPath(cwd, word.slice(flag.length + 1))}` : word
}

/** The first of these files that other users cannot read, because of its own permissions or a parent directory's. */
export function closedToOthers(files: readonly string[]): string | undefined {
  return files.find((file) => !isOpen(file, 0o004))
}

function isOpen(path: string, mode: number): boolean {
  const above = dirname(path)
  return (statSync(path).mode & mode) === mode && (above === path || isOpen(above, 0o001))
}
