import { join } from 'node:path'
import { llvmMajorOf, versionSchemeOf } from '../../tools/cc/toolchain/llvm-version.ts'
import type { Problem } from './report.ts'
import { failureLine } from './run-program.ts'
import { helloSource, type TestProgram } from './sources.ts'
import type { Workspace } from './workspace.ts'

/** The C compiler of this machine that the test uses. */
export interface LocalCompiler {
  readonly command: string
  /** `gcc`, `clang` or `Apple clang`. */
  readonly family: string
  readonly version: string
  readonly target: string
  /** For a clang, the major version of LLVM that it is based on, if that is known. */
  readonly llvmMajor: number | undefined
}

type Runner = Pick<Workspace, 'directory' | 'write' | 'plain'>

const USUAL_COMPILERS = ['cc', 'gcc', 'clang']

/** How to get a C compiler on a system. */
export function installCompiler(os: string): string {
  if (os === 'darwin') return 'install the command line tools: `xcode-select --install`'
  if (os === 'win32') return 'install MinGW-w64 (MSYS2 has it) or LLVM, and add its `bin` folder to PATH'
  return 'install gcc or clang with the C library headers (Debian: `sudo apt install build-essential`)'
}

/** Finds the compiler, and makes sure that it builds a program by itself: its faults are not to be blamed on peers. */
export async function findLocalCompiler(
  workspace: Runner,
  wanted: string | undefined,
  signal: AbortSignal,
): Promise<LocalCompiler | Problem> {
  for (const command of wanted === undefined ? USUAL_COMPILERS : [wanted]) {
    const { exitCode, output } = await workspace.plain([command, '-v'], signal, { env: { LC_ALL: 'C' } })
    if (exitCode !== 0) continue
    workspace.write('local.c', helloSource('local'))
    const built = await workspace.plain([command, 'local.c', '-o', 'local.exe'], signal)
    if (built.exitCode === 0) return { command, ...describeCompiler(output) }
    return {
      reason: `even without hgbuild, \`${command}\` does not build a program on this machine: ${failureLine(built)}`,
      remedy: installCompiler(process.platform),
    }
  }
  const reason =
    wanted === undefined ? 'this machine has no working cc, gcc or clang in PATH' : `\`${wanted} -v\` does not run`
  return { reason, remedy: installCompiler(process.platform) }
}

/** Reads what `cc -v` prints in the C locale. */
function describeCompiler(output: string): Omit<LocalCompiler, 'command'> {
  const [, family = 'an unknown compiler', version = ''] =
    /(Apple clang|clang|^gcc) version ([\w.+-]+)/m.exec(output) ?? []
  const clang = { version: `clang ${version}`, versionScheme: versionSchemeOf(output) }
  const llvmMajor = family.endsWith('clang') ? llvmMajorOf(clang) : undefined
  return { family, version, target: /^Target: (\S+)/m.exec(output)?.[1] ?? 'unknown target', llvmMajor }
}

/** `gcc 12.2.0 (x86_64-linux-gnu)`. */
export function compilerName({ family, version, target }: LocalCompiler): string {
  return `${family} ${version} (${target})`
}

interface Link {
  readonly command: string
  readonly inputs: readonly string[]
  /** Of the program, without a suffix. */
  readonly name: string
  readonly program: TestProgram
}

/** Links a program on this machine and runs it. Returns what went wrong, if anything did. */
export async function linkAndRun(
  workspace: Runner,
  { command, inputs, name, program }: Link,
  signal: AbortSignal,
): Promise<string | undefined> {
  const file = `${name}.exe` // Windows needs the suffix, and no other system minds it.
  const linked = await workspace.plain([command, ...inputs, '-o', file], signal)
  if (linked.exitCode !== 0) return failureLine(linked)
  const ran = await workspace.plain([join(workspace.directory, file)], signal)
  if (ran.exitCode === null) return `the program did not run: ${failureLine(ran)}`
  if (ran.exitCode !== program.exitCode) return `the program exited with ${ran.exitCode} instead of ${program.exitCode}`
  return ran.output.trim() === program.output ? undefined : 'the program printed the wrong text'
}
