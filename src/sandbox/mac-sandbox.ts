import { existsSync } from 'node:fs'
import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { toolchainFolder } from '../action/shown-paths.ts'
import type { ToolchainProcesses } from '../toolchain/toolchain-process.ts'

const SANDBOX = '/usr/bin/sandbox-exec'

/**
 * Denies network access, writes outside the sandbox, and reads from home directories. The last matching rule wins.
 * Apple's compiler drivers cache Xcode's location in xcrun_db in the temporary directory.
 */
const PROFILE = `(version 1)
(allow default)
(deny network*)
(deny file-write*)
(allow file-write* (subpath (param "CELL")) (literal "/dev/null") (regex #"/xcrun_db[^/]*$"))
(deny file-read-data (subpath "/Users") (subpath "/Volumes"))
(allow file-read-data (subpath (param "CELL")) (subpath (param "TOOLS")))`

/** The command prefix that confines a compiler to the directory `sandbox`. */
export function confinedOnMac(sandbox: string, compiler: string): readonly string[] {
  const tools = toolchainFolder(compiler) ?? '/usr'
  return [SANDBOX, '-D', `CELL=${sandbox}`, '-D', `TOOLS=${tools}`, '-p', PROFILE]
}

/** Tests whether compilers work under this profile: sandbox-exec is deprecated and its rules are undocumented. */
export async function confinesOnMac(
  processes: ToolchainProcesses,
  folder: string,
  isThere: (path: string) => boolean = existsSync,
): Promise<boolean> {
  if (!isThere(SANDBOX)) return false
  // Without developer tools `clang` would ask the user to install them.
  const chosen = await processes.ask(['/usr/bin/xcode-select', '-p'], { cwd: '/', env: {} })
  if (chosen?.exitCode !== 0) return false
  await using scratch = await mkdtempDisposable(join(folder, 'try-'))
  const sandbox = scratch.path
  await writeFile(join(sandbox, 'x.c'), 'int answer = 42;\n')
  const argv = [...confinedOnMac(sandbox, '/usr/bin/clang'), '/usr/bin/clang', '-c', 'x.c', '-o', 'x.o']
  const answer = await processes.ask(argv, { cwd: sandbox, env: { PATH: '/usr/bin:/bin', TMPDIR: sandbox } })
  return answer?.exitCode === 0 && answer.stderr === ''
}
