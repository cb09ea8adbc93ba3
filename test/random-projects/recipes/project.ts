import type { SimRandom } from '../../sim/random.ts'
import type { Rule } from '../kit.ts'

/** A C source that the build compiles. */
export interface Source {
  readonly stem: string
  /** Flags for its object alone. */
  readonly flags: string[]
  /** Declared prerequisites besides the source. */
  readonly needs: string[]
}

/** A project while it is drawn. Its features add to it. */
export interface Project {
  readonly random: SimRandom
  readonly tool: 'make' | 'ninja'
  /** The `-j` of all its builds; `default` for none. */
  readonly jobs: number | 'default'
  /** Whether its builds run one recipe at a time, in the order of the makefile. */
  readonly serial: boolean
  /**
   * Whether any recipe may fail. In a parallel build without `-k` only the last ones may, because what else has been built
   * by then is a matter of chance.
   */
  readonly mayFailEarly: boolean
  /** `-g`, or `-g0` where debug information may rightly differ. */
  readonly debugFlag: string
  readonly files: Map<string, string>
  /** A serial build compiles the `early` sources, runs the `middle` rules, compiles the `late` sources and links. */
  readonly early: readonly Source[]
  readonly middle: Rule[]
  readonly late: readonly Source[]
  /** These run one after the other, when everything else has been built. */
  readonly last: Rule[]
  /** Rules that run only as the prerequisite of another. */
  readonly rules: Rule[]
  /** Further inputs of the link. */
  readonly libraries: string[]
  /** Flags for all compiles. */
  readonly flags: string[]
  /** Commands that every compile runs under, such as `flock`. */
  readonly wrappers: string[]
  readonly makefileLines: string[]
  /** Shell lines that run before the first build. */
  readonly setUp: string[]
  /** Shell lines that may run between two builds. */
  readonly edits: string[]
  /** What builds are asked for instead of the default goal. */
  readonly goals: string[]
  /** Ways to give a build its standard input; `%` stands for the build. */
  readonly inputs: string[]
}

/** Something that projects do. */
export interface Feature {
  /** Whether the project has what it takes, and its builds then still have only one possible outcome. */
  fits(project: Project): boolean
  add(project: Project): void
}

export function anySource({ random, early, late }: Project): Source {
  return random.pick([...early, ...late])
}

export function appendTo({ files }: Project, path: string, text: string): void {
  files.set(path, `${files.get(path) ?? ''}${text}`)
}
