import { resolve } from 'node:path'
import { programName } from '../../../base/programs/program-name.ts'
import { UNKNOWN } from './build-file.ts'
import { withoutDotSlash } from './make-patterns.ts'
import { assignmentIn } from './make-syntax.ts'

/** One run of make, apart from its environment. */
export interface MakeRun {
  readonly cwd: string
  /** Its `-f` options. */
  readonly files: readonly string[]
  readonly goals: readonly string[]
  /** The `NAME=value` arguments, including those that it inherits. */
  readonly overrides: readonly string[]
  /** Its other options, including those that it inherits, each as one word. */
  readonly flags: readonly string[]
}

export function isMake(program: string): boolean {
  return /^(?:g|mingw32-)?make$/.test(programName(program))
}

/** An option that takes a value, possibly after options that take none, as in `-sC`. */
const WITH_VALUE = /^(?:-[bBeikrRsSw]*([CfIoW])|--(directory|file|makefile|include-dir)=?)/

/** The run that make's arguments ask for. Undefined if its directory, its makefile or its goals are unknown. */
export function makeRunOf(args: readonly string[], outer: Omit<MakeRun, 'files' | 'goals'>): MakeRun | undefined {
  const folders: string[] = []
  const files: string[] = []
  const goals: string[] = []
  const flags = new Set(outer.flags)
  let { overrides } = outer
  const words = args.values()
  for (const word of words) {
    const [option, letter, name = letter] = WITH_VALUE.exec(word) ?? []
    if (option !== undefined) {
      const value = word.slice(option.length) || (words.next().value ?? UNKNOWN)
      if (name === 'C' || name === 'directory') folders.push(value)
      else if (name === 'f' || name?.endsWith('file')) files.push(value)
      else if (name === 'I' || name === 'include-dir') flags.add(`-I${value}`)
    } else if (word.startsWith('-')) flags.add(word)
    else if (assignmentIn(word) !== undefined) overrides = withOverride(overrides, word)
    else if (!/^\d[\d.]*$/.test(word)) goals.push(withoutDotSlash(word))
  }
  if ([...folders, ...files].includes(UNKNOWN) || (goals.length > 0 && goals.every((goal) => goal === UNKNOWN)))
    return undefined
  return { cwd: resolve(outer.cwd, ...folders), files, goals, overrides, flags: [...flags] }
}

function withOverride(overrides: readonly string[], word: string): readonly string[] {
  const { name, operator = '' } = assignmentIn(word) ?? {}
  const isReplaced = (old: string) => !/^[+?]/.test(operator) && assignmentIn(old)?.name === name
  return [...overrides.filter((old) => !isReplaced(old)), word]
}

/** The directories of `-I`. */
export function includeFolders(flags: readonly string[]): readonly string[] {
  return flags.flatMap((flag) => /^(?:-I|--include-dir=)(.+)$/.exec(flag)?.[1] ?? [])
}

/** What is left of make's built-in definitions after `-r` and `-R`. */
export function builtIns(flags: readonly string[]): { readonly rules: boolean; readonly variables: boolean } {
  const variables = !flags.some((flag) => /^(?:-[a-z]*R[a-z]*|--no-builtin-variables)$/.test(flag))
  const rules = variables && !flags.some((flag) => /^(?:-[a-zB]*r[a-zB]*|--no-builtin-rules)$/.test(flag))
  return { rules, variables }
}
