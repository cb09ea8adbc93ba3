/** Unit tests that cannot pass on a platform, for one reason. */
export interface Exclusion {
  readonly why: string
  /** Whole files, below `test/unit` and without `.test.ts`. */
  readonly files?: readonly string[]
  /** Single tests, by the start of their name. */
  readonly tests?: readonly string[]
}

/**
 * What `npm run test:unit` leaves out, and prints. test/desk/windows-unit.test.ts runs the rest under Wine. What these tests
 * cover is tested for Windows in test/integration/windows, if at all.
 */
export const EXCLUSIONS: Partial<Record<NodeJS.Platform, readonly Exclusion[]>> = {
  darwin: [
    { why: 'on macOS a named SDK does not keep preprocessed source local', tests: ['a sysroot for headers: clang'] },
  ],
  win32: [
    {
      why: 'compilers and tools are simulated by shell scripts, symbolic links or executable bits',
      files: [
        'cli/build/missed-compiles',
        'cli/build/routed-build',
        'cli/doctor/doctor-checks',
        'cli/wrappers/compilers-folder',
        'cli/wrappers/unused-trees',
        'toolchain/toolchain-driver',
        'tools/cc/toolchain/toolchain-identity',
        'toolchain/toolchain-process',
        'toolchain/toolchain-registry',
      ],
      tests: [
        'calls that write at once are both told so: a path through a link',
        'a tree calls a compiler by the name it was called by',
      ],
    },
    {
      why: 'control groups, call records, the cache of links, the observer and the preload library do not exist on Windows',
      files: [
        'base/path-states',
        'tools/cc/links/link-closure',
        'node/machine/cpu-quota',
        'node/machine/memory-limit',
        'repeats/reports',
        'tools/shared/observed-paths',
      ],
    },
    {
      why: 'needs symbolic links',
      tests: ['a broken link as', 'a dangling link is a marker', 'a key that was moved away leaves the mesh open'],
    },
    {
      why: 'needs POSIX file modes, a FIFO or bash',
      tests: [
        'a folder is made with all above it that are missing',
        'bash completes commands',
        'files of this machine are read whole',
        'is saved once a minute while it changes',
        'may be read by its owner alone',
      ],
    },
    {
      why: 'inputs or expected values are POSIX paths',
      files: ['builds/compare-files', 'cli/belongings', 'cli/watch-command', 'tools/cc/trees/edits'],
      tests: [
        'a backslash in a name',
        "a dependency file of the machine's",
        'a relative path is meant from where it was written',
        'a source among libraries',
        'a value follows an equals sign or is the next argument',
        'is remembered, however it is called',
        'output among libraries',
        'the advice fits the option',
      ],
    },
  ],
}
