import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import { agentAddress } from '../../../src/base/launcher/agent-address.ts'
import { decodeFromLauncher, decodeToLauncher } from '../../../src/protocols/launcher-codec.ts'
import { FRAME_HEAD_BYTES, FrameSplitter } from '../../../src/protocols/launcher-frames.ts'

/** One message between a launcher and its node. */
export interface Step {
  readonly type: string
  readonly launcherPid: number
  /** The tracer of the command that the call is part of. */
  readonly tracerPid: number | undefined
  /** Passes the message on. Otherwise that happens when the listener has resolved. */
  forward(): void
}

export interface RelayInit {
  /** Where it listens. Launchers get this as `HG_SOCKET_DIR`. */
  readonly folder: string
  readonly stateDirectory: string
  /** Only the steps of calls with such an argument are reported, and the queries of `--cache-commands` by their names. */
  readonly call: RegExp
  readonly onStep: (step: Step) => Promise<void>
}

/** Sits between launchers and their node, so that a test can act at any step of a call. Returns what stops it. */
export async function startRelay({ folder, stateDirectory, call, onStep }: RelayInit): Promise<() => void> {
  const server = createServer({ allowHalfOpen: true }, (launcher) => {
    const agent = connect({ path: agentAddress(stateDirectory), allowHalfOpen: true })
    let launcherPid = 0
    let tracerPid: number | undefined
    const pass = (from: Socket, to: Socket, decode: typeof decodeFromLauncher | typeof decodeToLauncher) => {
      const splitter = new FrameSplitter()
      let queue = Promise.resolve()
      const relay = async (frame: Buffer) => {
        const message = decode(frame)
        if (message.type === 'hello' && message.args.some((arg) => call.test(arg))) launcherPid = message.pid ?? 0
        if (message.type === 'hello') tracerPid = message.commandTracer
        const head = Buffer.alloc(FRAME_HEAD_BYTES)
        head.writeUInt32LE(frame.length)
        const unsent = [head, frame]
        const forward = () => void to.write(Buffer.concat(unsent.splice(0)))
        const step = { launcherPid, tracerPid, forward }
        if (launcherPid > 0 && message.type !== 'keepalive') await onStep({ ...step, type: message.type })
        if (message.type === 'query' && message.name.startsWith('command-'))
          await onStep({ ...step, type: message.name })
        if (unsent.length > 0) forward()
      }
      from.on('data', (chunk: Buffer) => {
        for (const frame of splitter.push(chunk)) queue = queue.then(() => relay(frame))
      })
      from.on('end', () => void queue.then(() => to.end()))
      from.on('error', () => void queue.then(() => to.destroySoon()))
    }
    pass(launcher, agent, decodeFromLauncher)
    pass(agent, launcher, decodeToLauncher)
  })
  await once(server.listen(agentAddress(folder)), 'listening')
  return () => void server.close()
}
