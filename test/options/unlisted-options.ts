import { spawnSync } from 'node:child_process'
import { compilerOptions } from '../../scripts/compiler-options.ts'
import { compilerFamily } from '../../src/toolchain/compiler-names.ts'
import { parseCommandLine } from '../../src/tools/cc/calls/command-line.ts'

/** The file that an option's value names. */
export const NAMED_FILE = 'named.txt'
const VALUES = [NAMED_FILE, '1', 'all']

/** One option, with the ways of giving it a value. The first that compiles is used. */
export interface Candidate {
  readonly compiler: string
  readonly spellings: readonly (readonly string[])[]
}

/** All that a compiler lists and the allowlist refuses. For clang, that includes the options of its front end. */
export function unlistedOptions(compiler: string): readonly Candidate[] {
  const family = compilerFamily(compiler) ?? 'gcc'
  const ofDriver = compilerOptions(compiler).map(({ name }) => name)
  const help = family === 'clang' ? spawnSync(compiler, ['-cc1', '--help'], { encoding: 'utf8' }).stdout : ''
  const ofFrontEnd = (help.match(/(?<=^ {2})-[\w+-]+=?/gm) ?? []).filter((name) => !ofDriver.includes(name))
  const forwarded = (args: readonly string[]) => args.flatMap((arg) => ['-Xclang', arg])
  const isRefused = (args: readonly string[]) =>
    parseCommandLine(family, ['-c', 'a.c', ...args], false).refusal !== undefined
  return [...ofDriver.map(spellingsOf), ...ofFrontEnd.map((name) => spellingsOf(name).map(forwarded))]
    .filter((spellings) => spellings.every(isRefused))
    .map((spellings) => ({ compiler, spellings }))
}

function spellingsOf(name: string): Candidate['spellings'] {
  return name.endsWith('=') ? VALUES.map((value) => [name + value]) : [[name], ...VALUES.map((value) => [name, value])]
}
