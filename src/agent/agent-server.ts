import { chmod, rm } from 'node:fs/promises'
import { createServer, type Server, type Socket } from 'node:net'
import { disposable } from '../base/async/disposable.ts'
import { repeat } from '../base/async/repeat.ts'
import { untilAborted } from '../base/async/until-aborted.ts'
import type { Clock } from '../base/clock.ts'
import { messageOf } from '../base/errors.ts'
import { makePrivateFolder, privateFolder } from '../base/files/private-folder.ts'
import { agentAddress, nearAgent } from '../base/launcher/agent-address.ts'
import { LAUNCHER_KEEPALIVE_MS, LAUNCHERS_MAX } from '../base/limits/limits.ts'
import type { Logger } from '../base/log.ts'
import { stoppedProcesses } from '../base/system/stopped-processes.ts'
import type { LauncherConnection } from '../execution/calls/launcher-connection.ts'
import { encodeToLauncher, LauncherFrames, type ReceivedFromLauncher } from '../protocols/launcher-codec.ts'
import { Arrivals } from './arrivals.ts'
import type { BuildLauncher } from './build-launcher.ts'
import type { CallRecorder } from './call-recorder.ts'
import { SocketLauncher } from './socket-launcher.ts'

export interface AgentServerComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly serveLauncher: (launcher: LauncherConnection) => Promise<unknown>
  /** If this sends the launcher no command, the launcher starts the build through Node. */
  readonly serveBuild: (launcher: BuildLauncher) => Promise<void>
  /** Resolves to what is wrong with the record that a launcher is about to use, if anything. */
  readonly checkRecord?: CallRecorder['check']
  /** Answers a query of `hg`. Resolves to undefined for an unknown name. */
  readonly answer: (name: string, args: unknown) => Promise<unknown>
}

/** Accepts launchers and `hg` commands on the node's local socket. */
export class AgentServer {
  readonly #components: AgentServerComponents
  readonly #connections = new Map<Socket, SocketLauncher | undefined>()
  /** The IDs of the builds that `hgbuild` runs in Node.js, by its connection. */
  readonly #builds = new Map<Socket, unknown>()
  readonly #arrivals: Arrivals
  readonly #tended = new WeakSet<SocketLauncher>()
  readonly #stopping = new AbortController()
  #server: Promise<Server> | undefined
  #keepAlive: Promise<void> | undefined
  /** The directory of the socket, once it listens. */
  folder: string

  constructor(components: AgentServerComponents, init: { readonly stateDirectory: string }) {
    this.#components = components
    this.folder = init.stateDirectory
    this.#arrivals = new Arrivals(components)
  }

  /** The number of open connections. */
  get busy(): number {
    return this.#connections.size
  }

  async start(): Promise<void> {
    if (this.#server !== undefined) return
    this.#server = this.#listen()
    await this.#server
    const beat = { everyMs: LAUNCHER_KEEPALIVE_MS, stopping: this.#stopping.signal }
    this.#keepAlive = repeat(this.#components.clock, beat, () => this.#tendLaunchers())
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the node is stopping'))
    const server = await this.#server?.catch(() => undefined) // `start` has reported the error.
    if (server === undefined) return
    this.#server = undefined
    const closed = new Promise<void>((resolve) => server.close(() => resolve()))
    for (const socket of this.#connections.keys()) socket.destroy() // Launchers compile locally then.
    await Promise.all([closed, this.#keepAlive])
  }

  /** Listens in the state directory, or in a private temporary directory if that file system has no sockets. */
  #listen(): Promise<Server> {
    const stateDirectory = this.folder
    const accept = (socket: Socket) => this.#accept(socket)
    return listenIn(stateDirectory, accept).catch((error: unknown) => {
      this.folder = privateFolder(stateDirectory)
      if (makePrivateFolder(this.folder)) return listenIn(this.folder, accept)
      throw error
    })
  }

  #accept(socket: Socket): void {
    const frames = new LauncherFrames()
    this.#connections.set(socket, undefined)
    const rank = this.#arrivals.note()
    socket.on('data', (chunk: Buffer) => {
      try {
        for (const message of frames.push(chunk)) this.#receive(socket, rank, message)
      } catch (error) {
        this.#components.log.warn('a launcher sent an invalid message', { why: messageOf(error) })
        socket.destroy()
      }
    })
    socket.on('error', (error) => this.#components.log.debug('a launcher broke off', { why: error.message }))
    socket.on('close', () => {
      this.#connections.get(socket)?.end()
      this.#connections.delete(socket)
      this.#endKilledBuild(socket)
    })
  }

  #receive(socket: Socket, rank: number, message: ReceivedFromLauncher): void {
    const connection = this.#connections.get(socket)
    if (message.type === 'not-utf8') {
      socket.destroy() // Its arguments cannot be decoded, so it compiles by itself.
    } else if (connection !== undefined) {
      connection.receive(message)
    } else if (message.type === 'hello' || message.type === 'build') {
      const { clock, serveBuild } = this.#components
      const isBuild = message.type === 'build'
      const timeSlice = () => this.#arrivals.timeSlice(rank)
      const first = isBuild ? message : { hello: message, hasScreen: false }
      const fresh = new SocketLauncher({ clock, socket, timeSlice, arrivals: this.#arrivals }, first)
      this.#connections.set(socket, fresh)
      const served = isBuild
        ? serveBuild(fresh)
        : fresh.hello.record?.crc === undefined
          ? this.#serve(fresh)
          : this.#check(socket, fresh)
      served
        .catch((error: unknown) => {
          if (error !== fresh.closed.reason)
            this.#components.log.warn('a launcher was not served', { why: messageOf(error) })
        })
        .finally(() => socket.destroyed || socket.end()) // Ending a closed socket costs an error with its stack.
    } else if (message.type === 'query' && message.name === 'build-running') {
      this.#watchBuild(socket, message.json)
    } else if (message.type === 'query') {
      this.#answer(socket, message.name, message.json).catch((error: unknown) => {
        this.#components.log.warn('a query was not answered', { why: messageOf(error), name: message.name })
        socket.destroy()
      })
    } else {
      socket.destroy()
    }
  }

  /** A call that has ended already skips the batch, so that it is counted before its build asks for the summary. */
  async #serve(launcher: SocketLauncher): Promise<void> {
    await untilAborted(this.#arrivals.batch(), launcher.closed).catch(() => undefined)
    await this.#components.serveLauncher(launcher)
  }

  async #check(socket: Socket, { hello }: SocketLauncher): Promise<void> {
    const difference = await this.#components.checkRecord?.(hello)
    if (difference !== undefined) socket.write(encodeToLauncher({ type: 'answer', json: JSON.stringify(difference) }))
  }

  /**
   * `hgbuild` sends `build-running` with its build's ID and keeps the connection open. It sends the query again, without
   * an ID, when the build has ended. Neither is answered.
   */
  #watchBuild(socket: Socket, json: string): void {
    if (json === '') this.#builds.delete(socket)
    else this.#builds.set(socket, JSON.parse(json))
  }

  /** Reports the end of a build in the place of its `hgbuild`, if that is gone without having done so. */
  #endKilledBuild(socket: Socket): void {
    const { answer, log } = this.#components
    const build = this.#builds.get(socket)
    if (!this.#builds.delete(socket) || this.#stopping.signal.aborted) return
    answer('build-ended', { build, exitCode: null }).catch((error: unknown) =>
      log.warn('the end of a build was not recorded', { why: messageOf(error) }),
    )
  }

  async #answer(socket: Socket, name: string, json: string): Promise<void> {
    const args: unknown = json === '' ? undefined : JSON.parse(json)
    const answer = await this.#components.answer(name, args)
    socket.end(encodeToLauncher({ type: 'answer', json: JSON.stringify(answer ?? null) }))
  }

  /** Keeps the launchers waiting, and notes which of them are suspended. */
  async #tendLaunchers(): Promise<void> {
    const launchers = [...this.#connections.values()].flatMap((launcher) => launcher ?? [])
    for (const launcher of launchers) launcher.keepAlive()
    // Most calls end before their second round, and on macOS the check starts a process.
    const lasting = launchers.filter((launcher) => this.#tended.has(launcher))
    for (const launcher of launchers) this.#tended.add(launcher)
    const stopped = await stoppedProcesses(lasting.flatMap(({ pid }) => pid ?? []))
    for (const { pid, suspension } of launchers) suspension.set(pid !== undefined && stopped.has(pid))
  }
}

async function listenIn(folder: string, accept: (socket: Socket) => void): Promise<Server> {
  const server = createServer(accept)
  server.maxConnections = LAUNCHERS_MAX
  const address = agentAddress(folder)
  const isPipe = address.startsWith('\\\\')
  if (!isPipe) await rm(address, { force: true }) // Left by a killed node. The caller has ruled out a live one.
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject)
    const umask = process.umask(0o077) // Nobody else may connect before the chmod.
    using _umask = disposable(() => process.umask(umask))
    nearAgent(folder, (path) => server.listen({ path, backlog: LAUNCHERS_MAX }, () => resolve()))
  })
  if (!isPipe) await chmod(address, 0o600) // Any client of this socket can have files written as this user.
  return server
}
