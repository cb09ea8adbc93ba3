/** What a plain build shows of a package. */
export interface Traces {
  /** The names of the programs that ran. */
  readonly programs: ReadonlySet<string>
  /** The names of the files in its tree, without their directories. */
  readonly files: ReadonlySet<string>
}

export interface Kind {
  readonly name: string
  /** A package is worth trying if its build dependencies match all of these. */
  readonly dependencies: readonly RegExp[]
  /** A shell command that fails in the source of a package that is not worth installing. */
  readonly sourceTest?: string
  /** Tries only packages that take at most so much when installed. */
  readonly installedMaxKib?: number
  /** Multiplies the limit on its build's CPU time. */
  readonly cpuFactor?: number
  holds(traces: Traces): boolean
}

/** Every sample has a package of each kind. */
export const KINDS: readonly Kind[] = [
  {
    name: 'autotools',
    dependencies: [/\b(?:automake|libtool|dh-autoreconf)\b/],
    holds: ({ files }) => files.has('config.status') && files.has('Makefile.am'),
  },
  {
    name: 'CMake with moc or protoc',
    dependencies: [/\bcmake\b/, /\b(?:qtbase5-dev|qt6-base-dev|protobuf-compiler)\b/],
    sourceTest: `grep -rqE --exclude-dir='*test*' '^ *Q_OBJECT|^syntax = "proto' .`,
    // Each source that includes Qt takes seconds.
    installedMaxKib: 150,
    cpuFactor: 3,
    holds: ({ files, programs }) => files.has('CMakeCache.txt') && (programs.has('moc') || programs.has('protoc')),
  },
  { name: 'Meson', dependencies: [/\bmeson\b/], holds: ({ files }) => files.has('meson-private') },
  { name: 'Fortran', dependencies: [/\bgfortran\b/], holds: ({ programs }) => programs.has('f951') },
]
