import { once } from 'node:events'
import { statSync } from 'node:fs'
import type { Socket } from 'node:net'
import { isatty } from 'node:tty'
import type { Clock } from '../base/clock.ts'
import { fileView } from '../base/files/file-view.ts'
import { TRACED_VIEW } from '../base/launcher/launcher-constants.ts'
import { hasDotParts } from '../base/paths/dot-parts.ts'
import { isTraced } from '../base/system/traced.ts'
import { AgentFrames, encodeFromLauncher } from '../protocols/launcher-codec.ts'
import { type FromLauncher, LAUNCHER_PROTOCOL_VERSION } from '../protocols/launcher-messages.ts'
import { ChildProcesses } from './child-processes.ts'
import { HeldPrints } from './held-prints.ts'
import { machineSlots, takeLocalSlot } from './local-slot.ts'
import { PendingFiles } from './pending-files.ts'
import type { CompileCall } from './read-call.ts'
import { CommandRunner, type SessionEnding } from './session.ts'
import { utcOffsetSeconds } from './utc-offset.ts'

export interface ServeAgentComponents {
  readonly clock: Clock
  readonly socket: Socket
  /** The environment for child processes. */
  readonly env: NodeJS.ProcessEnv
  readonly findProgram: (name: string) => string | undefined
}

/** Executes the agent's commands until the call ends. Leaves no child or temporary file behind; never rejects. */
export async function serveAgent(
  { clock, socket, env, findProgram }: ServeAgentComponents,
  call: CompileCall,
  { silenceMs }: { readonly silenceMs: number },
): Promise<SessionEnding> {
  const files = new PendingFiles()
  const send = (message: FromLauncher) => sendTo(socket, message)
  const children = new ChildProcesses({ clock, env, send })
  const runner = new CommandRunner({ children, files, prints: new HeldPrints(), send, findProgram })
  const stopListening = onInterrupt(() => {
    children.killAll()
    files.drop()
    files.removeTemporaries()
  })
  const over = new AbortController()
  const idleTimer = new IdleTimer(clock, silenceMs)
  let hasSlot = false
  const onSilence = async () => {
    if (children.lastStep === undefined) {
      hasSlot ||= await takeLocalSlot(
        clock,
        call.args,
        machineSlots(),
        () => idleTimer.isSilent && !over.signal.aborted,
      )
      if (!idleTimer.isSilent) return // The call goes on where it was.
    }
    over.signal.throwIfAborted()
    over.abort()
    socket.write(encodeFromLauncher({ type: 'gave-up' }))
    socket.destroy()
  }
  idleTimer.watch(over.signal, onSilence).catch(() => undefined) // Aborted when the call ends.
  socket.on('error', () => undefined) // The loop in `runCommands` sees the error.
  socket.setMaxListeners(0) // Every stream of every child may be waiting for 'drain'.
  await send(hello(call, clock))
  const ending = (await runCommands(socket, runner, idleTimer)) ?? (await runner.handleAgentLoss())
  over.abort()
  await children.end()
  files.drop()
  files.removeTemporaries()
  stopListening()
  if ('becomes' in ending) socket.resume()
  else socket.destroy()
  return 'alone' in ending ? { ...ending, hasSlot } : ending
}

/** Returns undefined if the agent disconnects, times out or violates the protocol. */
async function runCommands(
  socket: Socket,
  runner: CommandRunner,
  idleTimer: IdleTimer,
): Promise<SessionEnding | undefined> {
  const frames = new AgentFrames()
  try {
    for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
      idleTimer.reset()
      for (const command of frames.push(chunk)) {
        const ending = await runner.execute(command)
        if (ending !== undefined) return ending
      }
    }
  } catch {
    // Any failure falls back to a local compile.
  }
  return undefined
}

/** Detects an agent that has been silent for too long. */
class IdleTimer {
  readonly #clock: Clock
  readonly #silenceMs: number
  #receivedAt: number

  constructor(clock: Clock, silenceMs: number) {
    this.#clock = clock
    this.#silenceMs = silenceMs
    this.#receivedAt = clock.now()
  }

  reset(): void {
    this.#receivedAt = this.#clock.now()
  }

  get isSilent(): boolean {
    return this.#clock.now() - this.#receivedAt >= this.#silenceMs
  }

  /** Calls `onSilence` for each silence, until `signal` is aborted. */
  async watch(signal: AbortSignal, onSilence: () => Promise<void>): Promise<never> {
    for (;;) {
      await this.#clock.sleep(this.#receivedAt + this.#silenceMs - this.#clock.now(), signal)
      await this.#clock.sleep(0, signal) // If this process was suspended, read pending messages first.
      if (this.isSilent) await onSilence()
    }
  }
}

function hello({ tool, compiler, calledAs, args, announcesPlace, env }: CompileCall, clock: Clock): FromLauncher {
  return {
    type: 'hello',
    version: LAUNCHER_PROTOCOL_VERSION,
    stderrIsTerminal: isatty(2),
    stdoutIsTerminal: isatty(1),
    announcesPlace,
    umask: process.umask(),
    fileView: `${fileView()}${isTraced(env) ? TRACED_VIEW : ''}`,
    cwd: workingFolder(env['PWD']),
    tool,
    compiler,
    ...(calledAs && { calledAs }),
    args,
    env: Object.entries({ ...env, ...terminalWidth() }).flatMap(([name, value]) =>
      value === undefined ? [] : `${name}=${value}`,
    ),
    realCwd: process.platform === 'win32' ? undefined : process.cwd(),
    utcOffsetSeconds: utcOffsetSeconds(clock.wallTime(), env['TZ']),
    pid: process.pid,
  }
}

/** The width of the terminal on stderr, if any, as an environment variable. Mirrored in agent-socket.c. */
function terminalWidth(): Readonly<Record<string, string>> {
  return isatty(2) ? { HG_TERMINAL_COLUMNS: `${process.stderr.columns ?? 0}` } : {}
}

/** Finds the working directory as compilers do: PWD if it names the current directory. Mirrored in agent-socket.c. */
function workingFolder(pwd: string | undefined): string {
  const cwd = process.cwd()
  if (pwd === undefined || !pwd.startsWith('/') || hasDotParts(pwd)) return cwd
  const named = statSync(pwd, { bigint: true, throwIfNoEntry: false })
  const current = statSync(cwd, { bigint: true, throwIfNoEntry: false })
  return named !== undefined && named.dev === current?.dev && named.ino === current.ino ? pwd : cwd
}

/** Resolves when more may be sent, or immediately if the connection is lost. */
async function sendTo(socket: Socket, message: FromLauncher): Promise<void> {
  if (socket.destroyed || socket.write(encodeFromLauncher(message))) return
  await Promise.race([once(socket, 'drain'), once(socket, 'close')]).catch(() => undefined) // An error also means lost.
}

/** Runs `cleanUp` before a signal terminates the process. Returns a function that removes the handlers. */
function onInterrupt(cleanUp: () => void): () => void {
  const onSignal = (signal: NodeJS.Signals) => {
    cleanUp()
    process.off(signal, onSignal)
    process.kill(process.pid, signal)
  }
  for (const signal of INTERRUPTS) process.on(signal, onSignal)
  return () => {
    for (const signal of INTERRUPTS) process.off(signal, onSignal)
  }
}

const INTERRUPTS: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP']
