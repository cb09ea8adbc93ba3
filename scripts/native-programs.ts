import { globSync } from 'node:fs'
import { join } from 'node:path'
import { compileNative, type NativeKind, type NativeTarget, THIS_MACHINE } from './compile-native.ts'

/** The launcher's portable sources, which the Windows launcher shares. */
const SHARED = [
  'commands',
  'compiler-name',
  'crc32',
  'fallback',
  'fatal',
  'files',
  'hgbuild-args',
  'printable',
  'prints',
  'received',
  'records/sha256',
  'text',
  'user-path',
  'utc-offset',
  'wire',
]
const ON_WINDOWS = 'src/launcher/windows'
const OF_COMMAND_RUNNER = [
  'src/tools/commands/native/*.c',
  'src/observer/supervisor.c',
  'src/launcher/records/{file-digests,node-state,sha256}.c',
  'src/launcher/{agent-socket,compiler-name,constraints,crc32,descriptors,fatal,printable,process-state,program-file,received}.c',
  'src/launcher/{scratch,signals,text,traced,user-path,utc-offset,wire,wrapper-record}.c',
]

interface NativeProgram {
  readonly name: string
  readonly kind: NativeKind
  /** Its source files (glob patterns), or none on a platform that does not need it. */
  readonly sources: (platform: NodeJS.Platform) => readonly string[]
  /** Compiler options beyond those of its kind. */
  readonly flags?: readonly string[]
  /** What the user loses if it cannot be built. */
  readonly without: string
}

const NATIVE: readonly NativeProgram[] = [
  {
    name: 'launcher',
    kind: 'program',
    sources: (platform) =>
      platform === 'win32'
        ? [`${ON_WINDOWS}/*.c`, ...SHARED.map((name) => `src/launcher/${name}.c`)]
        : ['src/launcher/{,records/}*.c'],
    without: 'builds then run without the mesh',
  },
  {
    name: 'sandbox',
    kind: 'program',
    sources: (platform) => {
      if (platform === 'linux') return ['src/sandbox/*.c', 'src/observer/system-calls.c']
      if (platform !== 'win32') return ['src/sandbox/elsewhere/*.c']
      const parts = ['command-line', 'programs', 'wide'].map((name) => `${ON_WINDOWS}/${name}.c`)
      return ['src/sandbox/windows/*.c', ...parts, 'src/launcher/{fatal,printable,text}.c']
    },
    without: 'this node then confines no compiles of its peers',
  },
  {
    name: 'preload.so',
    kind: 'library',
    sources: (platform) =>
      platform === 'linux' ? ['src/launcher/preload/*.c', 'src/launcher/{compiler-name,program-file,scratch}.c'] : [],
    without: 'compilers that a build calls by their own path then run locally',
  },
  {
    name: 'follow.so',
    kind: 'library',
    sources: (platform) =>
      platform === 'linux'
        ? ['src/launcher/follow/*.c', 'src/launcher/preload/hidden.c', 'src/launcher/compiler-name.c']
        : [],
    // Without symbol versions or checked variants of functions, it loads with any C library.
    flags: ['-nostdlib', '-fno-stack-protector', '-U_FORTIFY_SOURCE'],
    without: 'compilers behind wrapper scripts then run locally',
  },
  {
    name: 'cuda-steps.so',
    kind: 'library',
    sources: (platform) => (platform === 'linux' ? ['src/tools/nvcc/steps/redirect.c'] : []),
    without: 'the steps of CUDA compiles then run locally',
  },
  {
    name: 'pause.so',
    kind: 'library',
    sources: (platform) => (platform === 'linux' ? ['src/tools/cc/incremental/pause.c'] : []),
    without: '--incremental then has no effect',
  },
  {
    name: 'with-terminal',
    kind: 'program',
    sources: (platform) => (platform === 'linux' ? ['src/tools/nvcc/with-terminal.c'] : []),
    without: 'CUDA compiles with warnings are then not cached at a terminal',
  },
  {
    name: 'observe',
    kind: 'program',
    sources: (platform) => (platform === 'linux' ? ['src/observer/{observe,supervisor,system-calls}.c'] : []),
    without: 'unknown options, Rust programs and crates that load macros are then not cached',
  },
  {
    name: 'run-command',
    kind: 'program',
    sources: (platform) => (platform === 'linux' ? OF_COMMAND_RUNNER : []),
    without: '--cache-commands then has no effect',
  },
  {
    name: 'observe.so',
    kind: 'library',
    sources: (platform) => (platform === 'linux' ? ['src/observer/library-calls.c'] : []),
    // Like follow.so, it has to load with the C library of any toolchain.
    flags: ['-nostdlib', '-fno-stack-protector', '-U_FORTIFY_SOURCE'],
    without: 'unknown options, Rust programs and crates that load macros are then not cached',
  },
]

/** Compiles the package's C programs into `folder`. Failures go to `report`; the package works without them. */
export async function buildNativePrograms(
  packageFolder: string,
  folder: string,
  report: (line: string) => void,
  target: NativeTarget = THIS_MACHINE,
): Promise<void> {
  const extension = target.platform === 'win32' ? '.exe' : ''
  const build = async ({ name, kind, sources, flags = [], without }: NativeProgram) => {
    const files = sources(target.platform).flatMap((pattern) => {
      const matches = globSync(pattern, { cwd: packageFolder })
      if (matches.length === 0) throw new Error(`${name}: no source matches ${pattern}`)
      return matches.map((file) => join(packageFolder, file))
    })
    if (files.length === 0) return
    const failure = await compileNative([...flags, ...files], join(folder, `${name}${extension}`), kind, target)
    if (failure !== undefined) report(`no ${name} (${failure}); ${without}`)
  }
  await Promise.all(NATIVE.map(build))
}
