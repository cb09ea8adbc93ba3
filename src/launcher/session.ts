import { constants as access, accessSync } from 'node:fs'
import { constants } from 'node:os'
import { errnoOf } from '../base/errors.ts'
import { seesAll } from '../base/files/path-states.ts'
import { malformed } from '../protocols/launcher-fields.ts'
import { LauncherProtocolError } from '../protocols/launcher-frames.ts'
import type { FromLauncher, ToLauncher } from '../protocols/launcher-messages.ts'
import type { ChildEnd, ChildProcesses } from './child-processes.ts'
import type { HeldPrints } from './held-prints.ts'
import type { PendingFiles } from './pending-files.ts'

/** How a launcher ends: with an exit status, by running another program, or by compiling without the agent. */
export type SessionEnding =
  | ChildEnd
  | { readonly becomes: readonly string[] }
  | { readonly alone: 'no-node' | 'node-lost'; readonly hasSlot?: boolean }

export interface CommandRunnerComponents {
  readonly children: ChildProcesses
  readonly files: PendingFiles
  readonly prints: HeldPrints
  readonly send: (message: FromLauncher) => Promise<void>
  /** Resolves a bare program name to its full path. */
  readonly findProgram: (name: string) => string | undefined
}

/** Executes the agent's commands in order. Mirrors commands.c. */
export class CommandRunner {
  readonly #components: CommandRunnerComponents
  /** The first failure not yet reported to the agent. While it is set, file and print commands are ignored. */
  #failure: { readonly operation: 'run' | 'write' | 'commit'; readonly errno: number } | undefined

  constructor(components: CommandRunnerComponents) {
    this.#components = components
  }

  /**
   * Executes one command and returns the ending if it was the last. Throws `LauncherProtocolError` if it is invalid.
   */
  async execute(command: ToLauncher): Promise<SessionEnding | undefined> {
    if (command.type === 'exec') return this.#exec(command.argv)
    if (command.type === 'exit') return this.#exit(command.code)
    await this.#work(command)
    return undefined
  }

  /** Handles a lost agent. If the final step has started, its result stands; otherwise the call is compiled locally. */
  async handleAgentLoss(): Promise<SessionEnding> {
    return (await this.#components.children.lastStep) ?? { alone: 'node-lost' }
  }

  #work(command: Exclude<ToLauncher, { type: 'exec' | 'exit' }>): Promise<void> | void {
    const { children, files, prints } = this.#components
    switch (command.type) {
      case 'run':
        return this.#run(command)
      case 'compare':
        return this.#components.send({ ...COMPARED, run: command.run, exitCode: seesAll(command.pathStates) ? 0 : 1 })
      case 'write':
        return this.#attempt('write', () => files.begin(command.path, command.mode, command.size))
      case 'data':
        return this.#attempt('write', () => files.add(command.bytes))
      case 'copy':
        return this.#attempt('write', () => files.copy(command.path, command.crc32))
      case 'commit':
        return this.#attempt('commit', () => files.commit())
      case 'temporary':
        return files.addTemporary(command.path)
      case 'print':
        return this.#failure === undefined ? prints.hold(command.stream, command.bytes) : undefined
      case 'kill':
        return children.kill(command.run)
      case 'keepalive':
        return
      case 'answer':
        throw malformed('an unsolicited answer')
    }
  }

  async #run(command: Extract<ToLauncher, { type: 'run' }>): Promise<void> {
    const { children, prints, send } = this.#components
    const program = command.argv[0]
    if (program === undefined) throw malformed('a run without a program')
    if (this.#failure === undefined) {
      try {
        this.#checkProgram(program)
        if (command.stdout === 'inherit' || command.stderr === 'inherit') prints.release()
        return await children.start(command)
      } catch (error) {
        this.#fail('run', error)
      }
    }
    const errno = this.#failure?.errno ?? 0
    this.#failure = undefined
    await send({ type: 'failed', operation: 'run', errno, run: command.run })
  }

  #exec(argv: readonly string[]): SessionEnding {
    try {
      this.#checkProgram(argv[0] ?? '')
    } catch {
      throw malformed('a program that does not exist') // The agent must be seeing different files.
    }
    this.#components.prints.release()
    return { becomes: argv }
  }

  async #exit(code: number): Promise<SessionEnding | undefined> {
    const { children, files, prints, send } = this.#components
    if (code > 255) throw malformed('an exit code over 255')
    if (this.#failure === undefined) {
      await children.end()
      this.#attempt('commit', () => files.commit())
    }
    if (this.#failure === undefined) return { exitCode: prints.release() || code !== 0 ? code : 1 }
    const { operation, errno } = this.#failure
    this.#failure = undefined
    await send({ type: 'failed', operation, errno })
    return undefined
  }

  #attempt(operation: 'write' | 'commit', work: () => void): void {
    if (this.#failure !== undefined) return
    try {
      work()
    } catch (error) {
      this.#fail(operation, error)
    }
  }

  /** Records a failure for the agent. Protocol errors are rethrown, because they end the session. */
  #fail(operation: 'run' | 'write' | 'commit', error: unknown): void {
    if (error instanceof LauncherProtocolError) throw error
    this.#failure = { operation, errno: errnoNumber(error) }
    this.#components.files.drop()
    this.#components.prints.forget()
  }

  /** Buffered output must precede the child's and cannot be taken back, so first check that the program can run. */
  #checkProgram(program: string): void {
    const path = /[/\\]/.test(program) ? program : this.#components.findProgram(program)
    if (path === undefined) throw Object.assign(new Error(`no ${program}`), { code: 'ENOENT' })
    accessSync(path, access.X_OK)
  }
}

const COMPARED = { type: 'exited', signal: undefined, userMicros: 0, systemMicros: 0, maxRssKib: 0 } as const

function errnoNumber(error: unknown): number {
  const code = errnoOf(error)
  return Object.entries(constants.errno).find(([name]) => name === code)?.[1] ?? constants.errno.EIO
}
