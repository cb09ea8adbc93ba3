import { type ChildProcess, type ExecFileException, type ExecFileOptions, execFile } from 'node:child_process'

export interface ChildOutput {
  /** Undefined if the program could not be started, was killed, or printed more than `maxBuffer`. */
  readonly exitCode: number | undefined
  /** Null if it exited with 0. */
  readonly error: ExecFileException | null
  readonly stdout: Buffer
  readonly stderr: Buffer
}

/** Runs a program to its end, without a shell or input. */
export function runToEnd(
  [program = '', ...args]: readonly string[],
  options: ExecFileOptions,
  onStart?: (pid: number) => void,
): Promise<ChildOutput> {
  return new Promise((resolve) => {
    const child = execFile(
      program,
      args,
      { ...options, encoding: 'buffer', windowsHide: true },
      (error, stdout, stderr) => {
        const exitCode = error === null ? 0 : typeof error.code === 'number' ? error.code : undefined
        resolve({ exitCode, error, stdout, stderr })
      },
    )
    if (child.pid !== undefined) onStart?.(child.pid)
    child.stdin?.end()
  })
}

/** What a program prints to stdout. Undefined unless it succeeds. */
export async function outputOf(argv: readonly string[], options: ExecFileOptions): Promise<string | undefined> {
  const { exitCode, stdout } = await runToEnd(argv, options)
  return exitCode === 0 ? stdout.toString() : undefined
}

/** Signals the process group of a `detached` child. Windows has no such groups, so there it ends only the child. */
export function killGroup(child: ChildProcess, signal: NodeJS.Signals = 'SIGKILL'): void {
  try {
    if (process.platform === 'win32') child.kill(signal)
    else if (child.pid !== undefined) process.kill(-child.pid, signal)
  } catch {
    // The group has exited: ESRCH, or on macOS EPERM while only zombies are left.
  }
}
