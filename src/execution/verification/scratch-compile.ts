import { spawn } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import { killGroup } from '../../base/system/child-processes.ts'
import { lowerPriority } from '../../base/system/lower-priority.ts'
import type { Redirected } from '../../contract/action.ts'
import { inScratchFolder } from '../../toolchain/scratch-folder.ts'

export interface ScratchCommand {
  readonly compiler: string
  readonly cwd: string
  readonly env: ReadonlyMap<string, string>
  /** The command line for outputs whose paths begin with `prefix`. */
  redirectedTo(prefix: string): Redirected
}

export interface ScratchResult {
  /** In the order of the command's paths. */
  readonly contents: readonly Uint8Array[]
  readonly stderr: Uint8Array
  /** Includes other children of this process that ended meanwhile. Undefined if the system does not tell. */
  readonly cpuMs?: number | undefined
}

/** Runs the user's compiler on the user's files and changes none of them. Undefined if it fails; rejects when aborted. */
export type ScratchCompile = (command: ScratchCommand, signal: AbortSignal) => Promise<ScratchResult | undefined>

/** Compiles at low priority into a temporary directory below `parent`. */
export function scratchCompiler(parent: string): ScratchCompile {
  return (command, signal) =>
    inScratchFolder(parent, async (folder) => {
      const { args, paths } = command.redirectedTo(join(folder, 'output'))
      const before = await childrenCpuMs()
      const stderr = await run(command, args, folder, signal)
      const after = await childrenCpuMs()
      signal.throwIfAborted()
      const cpuMs = before === undefined || after === undefined ? undefined : after - before
      return stderr && { contents: await Promise.all(paths.map((path) => readFile(path))), stderr, cpuMs }
    })
}

/** The unit of times in /proc, on every architecture that Node runs on. */
const TICK_MS = 10

/** The CPU time of this process's ended children, which Node does not report: `cutime` and `cstime` in proc_pid_stat(5). */
async function childrenCpuMs(): Promise<number | undefined> {
  const stat = await readFile('/proc/self/stat', 'latin1').catch(() => '') // Only Linux has it.
  const [user, system] = stat.slice(stat.lastIndexOf(')')).split(' ').slice(14)
  return system === undefined ? undefined : TICK_MS * (Number(user) + Number(system))
}

/** Resolves to the diagnostics if the compiler succeeds. */
function run(
  { compiler, cwd, env }: ScratchCommand,
  args: readonly string[],
  folder: string,
  signal: AbortSignal,
): Promise<Uint8Array | undefined> {
  signal.throwIfAborted()
  // The preload library and the build's variables would lead the compiler back to this node.
  const inherited = [...env].filter(([name]) => name !== 'LD_PRELOAD' && !name.startsWith('HG_'))
  const child = spawn(compiler, args, {
    cwd,
    env: { ...Object.fromEntries(inherited), TMPDIR: folder }, // A killed driver leaves its temporary files.
    detached: process.platform !== 'win32', // Its own process group, so that descendants can be killed too.
    stdio: ['ignore', 'ignore', 'pipe'],
    windowsHide: true,
  })
  lowerPriority(child)
  const kill = () => killGroup(child)
  const chunks: Buffer[] = []
  let bytes = 0
  child.stderr.on('data', (chunk: Buffer) => {
    bytes += chunk.length
    if (bytes > PRINTED_MAX_BYTES) kill()
    else chunks.push(chunk)
  })
  signal.addEventListener('abort', kill, { once: true })
  return new Promise<Uint8Array | undefined>((resolve) => {
    child.once('error', () => resolve(undefined))
    child.once('close', (code) => resolve(code === 0 && bytes <= PRINTED_MAX_BYTES ? Buffer.concat(chunks) : undefined))
  }).finally(() => signal.removeEventListener('abort', kill))
}
