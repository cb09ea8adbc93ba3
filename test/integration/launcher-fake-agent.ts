import { once } from 'node:events'
import { createServer, type Server, type Socket } from 'node:net'
import { encodeToLauncher, LauncherFrames, type ReceivedFromLauncher } from '../../src/protocols/launcher-codec.ts'
import type { ToLauncher } from '../../src/protocols/launcher-messages.ts'

type Heard<T extends ReceivedFromLauncher['type']> = Extract<ReceivedFromLauncher, { type: T }>

/** The agent's keepalive interval. */
const KEEPALIVE_MS = 200

/** The fake agent's connection to one launcher. */
export interface AgentSide {
  /** The next message of this type, passing over others. Rejects if the launcher disconnects. */
  heard<T extends ReceivedFromLauncher['type']>(type: T): Promise<Heard<T>>
  /** A run's output and status, once it has exited. */
  ended(run: number): Promise<Heard<'exited'> & { readonly stdout: string; readonly stderr: string }>
  send(...verbs: readonly ToLauncher[]): void
  sendRaw(bytes: Uint8Array): void
  /** Resolves when the launcher, or the program it execs, has closed the socket. */
  closed: Promise<void>
  isClosed(): boolean
  /** Simulates the agent's death. */
  die(): void
}

export interface FakeAgent {
  /** The launchers that have connected so far. */
  readonly launchers: () => number
  stop(): Promise<void>
}

/** Listens at `address` and runs `script` for each launcher. If the script fails, the connection is closed. */
export async function fakeAgent(address: string, script: (agent: AgentSide) => Promise<void>): Promise<FakeAgent> {
  let launchers = 0
  const failures: unknown[] = []
  const sockets = new Set<Socket>()
  const server: Server = createServer((socket) => {
    launchers += 1
    sockets.add(socket)
    script(agentSide(socket)).catch((error: unknown) => {
      failures.push(error)
      socket.destroy()
    })
  })
  server.listen(address)
  await once(server, 'listening')
  return {
    launchers: () => launchers,
    stop: async () => {
      for (const socket of sockets) socket.destroy()
      server.close()
      await once(server, 'close')
      if (failures.length > 0) throw failures[0]
    },
  }
}

function agentSide(socket: Socket): AgentSide {
  const frames = new LauncherFrames()
  const inbox: ReceivedFromLauncher[] = []
  let wake = () => {}
  let isClosed = false
  socket.on('data', (chunk: Buffer) => {
    inbox.push(...frames.push(chunk))
    wake()
  })
  socket.on('error', () => undefined) // The launcher was killed; `closed` reports that.
  const closed = new Promise<void>((resolve) => {
    socket.once('close', () => {
      isClosed = true
      wake()
      resolve()
    })
  })
  const next = async (): Promise<ReceivedFromLauncher> => {
    for (;;) {
      const message = inbox.shift()
      if (message !== undefined) return message
      if (isClosed) throw new Error('the launcher is gone')
      const alive = setInterval(() => socket.write(encodeToLauncher({ type: 'keepalive' })), KEEPALIVE_MS)
      await new Promise<void>((resolve) => {
        wake = resolve
      })
      clearInterval(alive)
    }
  }
  const heard = async <T extends ReceivedFromLauncher['type']>(type: T): Promise<Heard<T>> => {
    for (;;) {
      const message = await next()
      if (isA(message, type)) return message
    }
  }
  return {
    heard,
    closed,
    isClosed: () => isClosed,
    send: (...verbs) => {
      socket.write(Buffer.concat(verbs.map(encodeToLauncher)))
    },
    sendRaw: (bytes) => {
      socket.write(bytes)
    },
    die: () => socket.destroy(),
    ended: async (run) => {
      const text = { stdout: '', stderr: '' }
      for (;;) {
        const message = await next()
        if (message.type === 'output' && message.run === run)
          text[message.stream] += Buffer.from(message.bytes).toString()
        if (message.type === 'exited' && message.run === run) return { ...message, ...text }
      }
    },
  }
}

function isA<T extends ReceivedFromLauncher['type']>(message: ReceivedFromLauncher, type: T): message is Heard<T> {
  return message.type === type
}
