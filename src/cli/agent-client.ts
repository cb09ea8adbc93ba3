import type { Socket } from 'node:net'
import { DeadlineError, withDeadline } from '../base/async/deadline.ts'
import type { Clock } from '../base/clock.ts'
import { list, type Shape, text } from '../base/data/shape.ts'
import { errnoOf, HybridgridError } from '../base/errors.ts'
import { agentFolders, connectToAgent } from '../base/launcher/agent-connection.ts'
import { decodeToLauncher, encodeFromLauncher } from '../protocols/launcher-codec.ts'
import { FrameSplitter } from '../protocols/launcher-frames.ts'

export type AgentFailure =
  | { readonly code: 'AGENT_SILENT' }
  | { readonly code: 'AGENT_REFUSED'; readonly question: string }
  | { readonly code: 'AGENT_UNREACHABLE'; readonly errno: string }

/** A node is running but did not answer as expected. */
export class AgentError extends HybridgridError<AgentFailure> {}

/** Whether a node is running, but gave no answer. */
export function isSilence(error: unknown): boolean {
  return error instanceof AgentError && error.reason.code === 'AGENT_SILENT'
}

/** Queries the local node. Undefined if none is running; rejects with `AgentError` on an unexpected answer. */
export type AskAgent = <T>(question: string, shape: Shape<T>, args?: unknown, maxMs?: number) => Promise<T | undefined>

/** What it takes to poll the local node. */
export interface NodeClient {
  readonly ask: AskAgent
  readonly clock: Clock
}

/** Accepts any answer; for queries that are sent only for their side effect. */
export function isAnything(answer: unknown): answer is unknown {
  return answer !== undefined
}

/** Default timeout for a query. Even a node that is compiling on every core answers within this time. */
const ANSWER_MAX_MS = 5_000

/** Creates a client for the local socket of the node with this state directory. Each query opens a connection. */
export function agentOf(stateDirectory: string, clock: Clock): AskAgent {
  return async (question, shape, args, maxMs = ANSWER_MAX_MS) => {
    const json = await query(stateDirectory, clock, question, args === undefined ? '' : JSON.stringify(args), maxMs)
    if (json === undefined) return undefined
    const answer: unknown = JSON.parse(json)
    if (shape(answer)) return answer
    const message = `the node gave an invalid answer to the query '${question}'`
    throw new AgentError({ code: 'AGENT_REFUSED', question }, message)
  }
}

/** Asks for a list that only adds to a report. It is empty without a node, and if the query fails. */
export async function askList<T>(
  ask: AskAgent,
  question: string,
  shape: Shape<readonly T[]>,
  args?: unknown,
): Promise<readonly T[]> {
  return (await ask(question, shape, args).catch(() => undefined)) ?? []
}

/** Lines that the node has worded itself, and mostly gives only once. */
export const isLines = list(text, Number.POSITIVE_INFINITY)

/** Twenty compilers take about five seconds. After this time, a command shows those that are known. */
const IDENTIFY_MAX_MS = 30_000

/** Waits until the node has also identified the compilers that no build has used. Never rejects. */
export async function identifyCompilers(ask: AskAgent): Promise<void> {
  await ask('identify-compilers', isAnything, undefined, IDENTIFY_MAX_MS).catch(() => undefined) // The next query says why.
}

/**
 * Keeps a connection open while a build runs, so that the node learns at once if this process is killed. Resolves to a
 * function that closes it. Never rejects.
 */
export async function holdBuild(stateDirectory: string, build: string): Promise<() => void> {
  const socket = await connectToAgent(agentFolders(stateDirectory)).catch(() => undefined)
  const frame = (json: string) => encodeFromLauncher({ type: 'query', name: 'build-running', json })
  // The node may stop.
  socket
    ?.on('error', () => undefined)
    .resume()
    .unref()
    .write(frame(JSON.stringify(build)))
  return () => void socket?.end(frame(''))
}

async function query(
  stateDirectory: string,
  clock: Clock,
  name: string,
  json: string,
  maxMs: number,
): Promise<string | undefined> {
  let socket: Socket | undefined
  try {
    return await withDeadline(clock, maxMs, undefined, async () => {
      socket = await connectToAgent(agentFolders(stateDirectory))
      return exchange(socket, name, json)
    })
  } catch (error) {
    if (error instanceof DeadlineError) {
      throw new AgentError({ code: 'AGENT_SILENT' }, `the node did not answer within ${maxMs / 1000} s`)
    }
    const errno = errnoOf(error)
    if (NO_NODE_ERRNOS.has(errno)) return undefined
    if (errno === '') throw error
    const message = `the node cannot be reached over the socket in ${stateDirectory}: ${errno}`
    throw new AgentError({ code: 'AGENT_UNREACHABLE', errno }, message)
  } finally {
    socket?.destroy()
  }
}

/** Errors that mean no node is running: there is no socket, or a killed node left a stale one. */
const NO_NODE_ERRNOS: ReadonlySet<string> = new Set(['ENOENT', 'ECONNREFUSED'])

function exchange(socket: Socket, name: string, json: string): Promise<string> {
  const frames = new FrameSplitter()
  return new Promise((resolve, reject) => {
    socket.on('data', (chunk: Buffer) => {
      try {
        for (const frame of frames.push(chunk)) {
          const message = decodeToLauncher(frame)
          if (message.type === 'answer') resolve(message.json)
        }
      } catch (error) {
        reject(error)
      }
    })
    socket.on('error', reject)
    socket.write(encodeFromLauncher({ type: 'query', name, json }))
    socket.on('close', () =>
      reject(new AgentError({ code: 'AGENT_SILENT' }, 'the node closed the connection without answering')),
    )
  })
}
