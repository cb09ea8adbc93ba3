import { spawn } from 'node:child_process'
import type { Socket } from 'node:net'
import { SPAWNER_OPTION } from '../base/launcher/launcher-constants.ts'
import { lowerPriority } from '../base/system/lower-priority.ts'
import type { ProcessPriority, RunInNode } from '../execution/serving/run-in-node.ts'
import { encodeToLauncher, LauncherFrames } from '../protocols/launcher-codec.ts'
import { LauncherChildren } from './launcher-children.ts'

const GONE = new Error('the spawner is gone')

interface Spawner {
  readonly socket: Socket
  readonly children: LauncherChildren
}

/**
 * Runs the node's own compilers through idle launchers, one at a time in each. Forking the node costs a fifth of a
 * preprocessor run, and Node does not report a child's CPU time.
 */
export class Spawners {
  readonly #launcherPath: string
  readonly #priority: ProcessPriority
  readonly #idle = new Set<Spawner>()
  readonly #exits = new Map<Socket, Promise<unknown>>()
  #isStopped = false

  constructor({ launcherPath }: { readonly launcherPath: string }, priority: ProcessPriority = 'normal') {
    this.#launcherPath = launcherPath
    this.#priority = priority
  }

  readonly run: RunInNode = async (argv, { cwd, ...init }, signal) => {
    if (signal.aborted) return undefined
    const [spawner = this.#start()] = this.#idle
    if (spawner === undefined) return undefined
    this.#idle.delete(spawner)
    const request = { ...init, argv: [cwd, ...argv], stdout: 'send', stderr: 'send', signal } as const
    const child = await spawner.children.run(request).catch(() => undefined)
    if (child === undefined || this.#isStopped) spawner.socket.destroy()
    else this.#idle.add(spawner)
    return child?.exitCode !== undefined || child?.overflowed ? child : undefined
  }

  /** Ends the launchers with their programs, and waits for them, so that none becomes an orphan. Safe to repeat. */
  async stop(): Promise<void> {
    this.#isStopped = true
    for (const socket of this.#exits.keys()) socket.destroy()
    await Promise.all(this.#exits.values())
  }

  /** Undefined if the node is out of file descriptors. */
  #start(): Spawner | undefined {
    const child = spawn(this.#launcherPath, [SPAWNER_OPTION], {
      env: {},
      detached: this.#priority === 'low', // Its session gets a priority too.
      windowsHide: true,
      stdio: ['ignore', 'ignore', 'ignore', 'pipe'],
    })
    if (this.#priority === 'low') lowerPriority(child)
    const socket = child.stdio?.[3] as Socket | undefined
    child.on('error', () => socket?.destroy())
    if (socket === undefined) return undefined
    const exit = new Promise((resolve) => child.once('exit', resolve).once('error', resolve))
    this.#exits.set(socket, exit)
    void exit.then(() => this.#exits.delete(socket))
    const closing = new AbortController()
    const children = new LauncherChildren((message) => socket.write(encodeToLauncher(message)), closing.signal)
    const spawner = { socket, children }
    const frames = new LauncherFrames()
    socket.on('data', (chunk: Buffer) => {
      try {
        for (const message of frames.push(chunk)) spawner.children.receive(message)
      } catch {
        socket.destroy() // Its run then has no result.
      }
    })
    socket.on('error', () => undefined) // `close` follows.
    socket.on('close', () => {
      this.#idle.delete(spawner)
      closing.abort(GONE)
    })
    return spawner
  }
}
