import { spawn } from 'node:child_process'
import { accessSync, constants, readlinkSync, statSync } from 'node:fs'
import type { Socket } from 'node:net'
import { constants as system } from 'node:os'
import { systemClock } from '../base/clock.ts'
import { printable } from '../base/data/printable.ts'
import { isOff } from '../base/data/switches.ts'
import { errnoOf } from '../base/errors.ts'
import { ifThere } from '../base/files/if-there.ts'
import { agentFolders, connectToAgent } from '../base/launcher/agent-connection.ts'
import {
  EXIT_NO_FALLBACK,
  EXIT_NOT_FOUND,
  EXIT_NOT_RUNNABLE,
  GUARD_VARIABLE,
} from '../base/launcher/launcher-constants.ts'
import { isOtherTool } from '../base/programs/tool-names.ts'
import { stateFolder } from '../base/state/state-folder.ts'
import { isTraced } from '../base/system/traced.ts'
import { databaseHome } from '../base/system/user-home.ts'
import { endOf } from './child-processes.ts'
import { type CompilerFinder, findCompiler, looksLikeCompiler } from './find-compiler.ts'
import { printAll } from './held-prints.ts'
import { machineSlots, takeLocalSlot } from './local-slot.ts'
import { type CompileCall, readCall } from './read-call.ts'
import { type ServeAgentComponents, serveAgent } from './serve-agent.ts'
import type { SessionEnding } from './session.ts'

export interface LauncherInit {
  /** The agent counts as lost after this long without a message. */
  readonly silenceMs: number
  /** The script that handles anything but a single compile. */
  readonly hgbuildFile: string
}

/** Runs the JavaScript launcher, which has the native one's protocol and behaviour. Exits the process. */
export async function runLauncher(argv: readonly string[], init: LauncherInit): Promise<void> {
  const parsed = readCall(machine, argv)
  const hgbuild = [process.execPath, init.hgbuildFile]
  if (parsed.kind === 'hgbuild') return execProgram([...hgbuild, ...parsed.argv], process.env)
  if (parsed.kind === 'no-compiler')
    return fatal(EXIT_NOT_FOUND, `no compiler ${parsed.tool}${/[/\\]/.test(parsed.tool) ? '' : ' in PATH'}`)
  const { call } = parsed
  const guard = call.env[GUARD_VARIABLE]
  const env = { ...call.env, [GUARD_VARIABLE]: guard ? `${guard}:${call.compiler}` : call.compiler }
  // Some programs beside a compiler have wrappers too (src/cli/wrappers/mirror.ts).
  const isServed = [call.tool, call.compiler].some((name) => looksLikeCompiler(name) || isOtherTool(name))
  // Only C compilers can be served by a relative path.
  const isUntouched = guard !== undefined || !isServed || (call.calledAs !== undefined && isOtherTool(call.tool))
  if (isUntouched) return execProgram([call.calledAs ?? call.compiler, ...call.args], env)
  const socket = await reachAgent(call)
  if (socket === undefined && call.byHgbuild && call.env['HG_NODE_STARTED'] === undefined && !isTraced(env)) {
    return execProgram([...hgbuild, call.tool, ...call.args], call.env) // Starts a node and runs us again.
  }
  const ending =
    socket === undefined ? ({ alone: 'no-node' } as const) : await serveAgent(components(socket, env), call, init)
  await end(ending, call, env)
}

function components(socket: Socket, env: NodeJS.ProcessEnv): ServeAgentComponents {
  return {
    clock: systemClock,
    socket,
    env,
    findProgram: (name) => findCompiler(machine, name, { ownFolder: undefined, madeFor: undefined }),
  }
}

const FALLBACK_MESSAGES = {
  'no-node': {
    error: 'no node answers on this machine',
    hint: 'start one with `hybridgrid node start`; without --no-fallback it would have been compiled locally',
  },
  'node-lost': {
    error: 'the node on this machine was lost during the compile',
    hint: 'see `hybridgrid node logs`; without --no-fallback it would have been compiled locally',
  },
} as const

const machine: CompilerFinder = {
  platform: process.platform,
  env: process.env,
  cwd: process.cwd(),
  stderrIsTerminal: process.stderr.isTTY === true,
  identify: (path) => {
    try {
      const file = statSync(path, { bigint: true })
      accessSync(path, constants.X_OK)
      return file.isFile() ? `${file.dev}:${file.ino}` : undefined
    } catch {
      return undefined // Missing or not executable.
    }
  },
  readLink: (path) => {
    return ifThere(() => readlinkSync(path)) // Missing or not a symlink.
  },
}

/** Another user's node cannot listen there, because the socket's directory is private. Mirrored in agent-socket.c. */
async function reachAgent({ env }: CompileCall): Promise<Socket | undefined> {
  const stateDirectory = stateFolder({
    platform: process.platform,
    env,
    homeFolder: databaseHome(),
    cwd: process.cwd(),
  })
  const folders = agentFolders(env['HG_SOCKET_DIR'] || stateDirectory)
  // The default directory may be shared with another machine's or container's node; ours then uses the private one.
  const inOrder = env['HG_SOCKET_DIR'] || env['HG_HOME'] ? folders : folders.toReversed()
  return connectToAgent(inOrder).catch(() => undefined) // Falls back to a local compile.
}

async function end(ending: SessionEnding, call: CompileCall, env: NodeJS.ProcessEnv): Promise<void> {
  if ('exitCode' in ending) process.exit(ending.exitCode)
  if ('signal' in ending) dieBy(ending.signal)
  if ('becomes' in ending) return execProgram(ending.becomes, env)
  if ('alone' in ending) {
    const { error, hint } = FALLBACK_MESSAGES[ending.alone]
    if (isOff(env['HG_FALLBACK'])) return fatal(EXIT_NO_FALLBACK, error, hint)
    if (call.announcesPlace && env['HG_QUIET'] === undefined)
      printAll(2, Buffer.from(`[local ${ending.alone}] ${error}\n`))
    if (!ending.hasSlot) await takeLocalSlot(systemClock, call.args, machineSlots())
    return execProgram([call.calledAs ?? call.compiler, ...call.args], env)
  }
}

/** Emulates exec: runs the program and exits the same way. */
async function execProgram(argv: readonly string[], env: NodeJS.ProcessEnv): Promise<void> {
  const [program = '', ...args] = argv
  const child = spawn(program, args, { stdio: 'inherit', env, windowsHide: true })
  const pass = (signal: NodeJS.Signals) => child.kill(signal)
  for (const signal of INTERRUPTS) process.on(signal, pass)
  child.once('error', (error) => {
    const missing = errnoOf(error) === 'ENOENT'
    fatal(missing ? EXIT_NOT_FOUND : EXIT_NOT_RUNNABLE, `cannot run ${program}: ${error.message}`)
  })
  const how = await endOf(child)
  for (const signal of INTERRUPTS) process.off(signal, pass)
  if ('exitCode' in how) process.exit(how.exitCode)
  dieBy(how.signal)
}

const INTERRUPTS: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP']

function dieBy(signal: NodeJS.Signals): void {
  process.kill(process.pid, signal)
  process.exit(128 + (system.signals[signal] ?? 0)) // Node.js ignores some signals.
}

function fatal(code: number, error: string, hint?: string): void {
  printAll(2, Buffer.from(`hgbuild: error: ${printable(error)}\n${hint === undefined ? '' : `  hint: ${hint}\n`}`))
  process.exit(code)
}
