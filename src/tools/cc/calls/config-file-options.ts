import { CLANG_OPTIONS } from '../option-allowlist/clang.ts'
import { matchOption } from '../option-allowlist/option.ts'

/**
 * Separates the files of clang's `--config` from its other arguments. A bare name is searched for in the configuration
 * directories, where only `.cfg` files are watched, so any other bare name stays among the arguments.
 */
export function splitConfigFiles(args: readonly string[]): { names: readonly string[]; rest: readonly string[] } {
  if (!args.some((arg) => arg.startsWith('--config'))) return { names: [], rest: args }
  const names: string[] = []
  const rest: string[] = []
  let at = 0
  while (at < args.length && args[at] !== '--') {
    const option = args.slice(at, at + (matchOption(CLANG_OPTIONS, args, at)?.argCount ?? 1))
    const name = /^--config=(?!@)(.*\/.*|.+\.cfg)$/.exec(option.join('='))?.[1]
    if (name === undefined) rest.push(...option)
    else names.push(name)
    at += option.length
  }
  return { names, rest: [...rest, ...args.slice(at)] }
}
