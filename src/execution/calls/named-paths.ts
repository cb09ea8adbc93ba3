import { resolve } from 'node:path'

/** The paths that a command line may name, as it spells them. Privacy relies on these, so too many are better than too few. */
export interface NamedPaths {
  /** The working directory, and the directories that it names or names a file in. */
  readonly folders: readonly string[]
  readonly inputs: readonly string[]
  /** Files with further arguments. */
  readonly responseFiles: readonly string[]
  readonly outputs: readonly string[]
  /** The main output, if an option names it. */
  readonly output: string | undefined
  /** Whether `outputs` follow from its options. Otherwise they are what the program may write by default. */
  readonly areOutputsKnown: boolean
  /** Whether a later call may pass on parts of its inputs, without a trace of where they came from. */
  readonly hidesOrigins: boolean
}

/** Asks the tool of a program. */
export type NamedPathsOf = (program: string, args: readonly string[]) => NamedPaths

/** The absolute paths of a command line's directories. */
export function foldersIn(cwd: string, { folders }: NamedPaths): readonly string[] {
  return folders.map((folder) => resolve(cwd, folder))
}
