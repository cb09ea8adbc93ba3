import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { delimiter, dirname, extname, join, resolve } from 'node:path'
import { ifThere } from '../base/files/if-there.ts'
import type { Terminal } from './terminal/terminal.ts'
import { isProgram } from './wrappers/programs-in-path.ts'

/** The two names of one command. `hg` is also Mercurial's. */
export type CommandName = 'hg' | 'hybridgrid'

/** Which programs the name `hg` stands for in a PATH. */
export interface HgPrograms {
  /** Whether typing `hg` starts hybridgrid. */
  readonly oursIsFirst: boolean
  /** The first `hg` that is not hybridgrid's. */
  readonly other: string | undefined
}

export function hgPrograms(env: NodeJS.ProcessEnv): HgPrograms {
  const programs = programsNamed('hg', env)
  const other = programs.find((program) => !isOurs(program))
  return { oursIsFirst: programs[0] !== other, other }
}

/** The name that messages use: `hg`, unless it starts another program or only `hybridgrid` is installed. */
export function commandName(env: NodeJS.ProcessEnv): CommandName {
  const { oursIsFirst, other } = hgPrograms(env)
  if (oursIsFirst) return 'hg'
  return other !== undefined || programsNamed('hybridgrid', env).length > 0 ? 'hybridgrid' : 'hg'
}

/** Messages quote a command in backticks: `hg node start`. A wrapped line may end after its first word. */
const QUOTED_HG = /`hg(?=[\s`])/g

/** Wraps a writer of messages so that they name the command `name()`. PATH is searched only if one names it. */
export function naming(name: () => CommandName, write: (text: string) => void): (text: string) => void {
  return (text) => write(text.replace(QUOTED_HG, () => `\`${name()}`))
}

/** A terminal on which the given streams name the command `name()`. Its size stays that of the original. */
export function namingTerminal(
  terminal: Terminal,
  name: () => CommandName,
  streams: readonly ('out' | 'err' | 'raw')[],
): Terminal {
  const writers = streams.flatMap((stream) => {
    const write = terminal[stream]?.bind(terminal)
    return write === undefined ? [] : [[stream, { value: naming(name, write) }] as const]
  })
  return Object.create(terminal, Object.fromEntries(writers))
}

/** All programs of that name, in PATH order. */
export function programsNamed(name: string, env: NodeJS.ProcessEnv): readonly string[] {
  const files = process.platform === 'win32' ? [`${name}.exe`, `${name}.bat`, `${name}.cmd`] : [name]
  const folders = (env.PATH ?? '').split(delimiter).filter((folder) => folder !== '')
  return folders.flatMap((folder) => files.map((file) => resolve(folder, file))).filter(isProgram)
}

function isOurs(program: string): boolean {
  return isOurPackage(join(realpathSync(program), '../..')) || isOurShim(program)
}

/** Every installation has `package.json` and `bin/hg` in its root, wherever its `hgbuild` leads. */
function isOurPackage(root: string): boolean {
  return /"name":\s*"hybridgrid"/.test(ifThere(() => readFileSync(join(root, 'package.json'), 'utf8')) ?? '')
}

/**
 * A package manager may write scripts for `hg` and `hgbuild` into one directory, or link both names to one shim. A link
 * to an `hgbuild` elsewhere proves nothing: /usr/bin can hold Mercurial and such a link.
 */
function isOurShim(program: string): boolean {
  const real = realpathSync(program)
  const hgbuildBeside = (file: string) => {
    const hgbuild = join(dirname(file), `hgbuild${extname(program)}`)
    return existsSync(hgbuild) ? realpathSync(hgbuild) : undefined
  }
  return dirname(hgbuildBeside(real) ?? '') === dirname(real) || hgbuildBeside(program) === real
}
