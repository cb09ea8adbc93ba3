import { spawn } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { systemClock } from '../../base/clock.ts'
import { killGroup } from '../../base/system/child-processes.ts'
import { lowerPriority } from '../../base/system/lower-priority.ts'
import type { Redirected } from '../../contract/action.ts'
import { inScratchFolder } from '../../toolchain/scratch-folder.ts'
import { environmentOf } from '../calls/call.ts'
import { runRedirected } from '../executors/compile-in-place.ts'
import type { RunInNode } from '../executors/run-in-node.ts'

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
  return ({ compiler, cwd, env: all, redirectedTo }, signal) =>
    inScratchFolder(parent, async (directory) => {
      // The preload library and the build's variables would lead the compiler back to this node.
      const env = [...all].map((variable) => variable.join('=')).filter((each) => !/^(?:LD_PRELOAD=|HG_)/.test(each))
      const variables = [`TMPDIR=${directory}`] // A killed driver leaves its temporary files.
      const command = { ...redirectedTo(join(directory, 'output')), compiler, cwd, env, variables }
      const child = await runRedirected(runAtLowPriority, command, {}, signal)
      signal.throwIfAborted()
      if (child?.exitCode !== 0) return undefined
      return { contents: child.contents, stderr: child.stderr, cpuMs: child.isElapsed ? undefined : child.cpuMs }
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

/** Discards stdout. */
const runAtLowPriority: RunInNode = async ([program = '', ...args], { cwd, env, maxBytes }, signal) => {
  const begun = systemClock.now()
  const before = await childrenCpuMs()
  signal.throwIfAborted()
  const child = spawn(program, args, {
    cwd,
    env: Object.fromEntries(environmentOf({ hello: { env } })),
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
    if (bytes > maxBytes) kill()
    else chunks.push(chunk)
  })
  signal.addEventListener('abort', kill, { once: true })
  const exitCode = await new Promise<number | undefined>((resolve) => {
    child.once('error', () => resolve(undefined))
    child.once('close', (code) => resolve(code ?? undefined))
  }).finally(() => signal.removeEventListener('abort', kill))
  const after = await childrenCpuMs()
  const isElapsed = before === undefined || after === undefined
  const cpuMs = isElapsed ? systemClock.now() - begun : after - before
  const printed = { stdout: new Uint8Array(), stderr: Buffer.concat(chunks), overflowed: bytes > maxBytes }
  return { ...printed, exitCode, signal: undefined, cpuMs, isElapsed }
}
