import type { Clock } from '../../base/clock.ts'
import { fields, list, text } from '../../base/data/shape.ts'
import { agentFolders, connectToAgent } from '../../base/launcher/agent-connection.ts'
import { LAUNCHER_SILENCE_MS } from '../../base/limits/limits.ts'
import { serveAgent } from '../../launcher/serve-agent.ts'
import { isForWindows, TARGET_VARIABLE, type Target } from '../../toolchain/targets.ts'
import type { AskAgent } from '../agent-client.ts'
import { CommandError, EXIT } from '../exit-codes.ts'
import type { EnsuredNode } from '../nodes/ensure-node.ts'
import type { Ending } from './run-command.ts'

/** A compiler invocation that runs entirely on peers. */
export interface PeerCompile {
  readonly target: Target
  readonly command: readonly string[]
  readonly env: Readonly<Record<string, string | undefined>>
  readonly stateDirectory: string
  readonly announcesPlace: boolean
}

/** Runs an invocation through the local node. There is no local fallback: the local compiler has the wrong target. */
export async function compileAtPeers(clock: Clock, call: PeerCompile): Promise<Ending> {
  const { target, command, stateDirectory, announcesPlace } = call
  const [tool = '', ...args] = command
  const env = { ...call.env, [TARGET_VARIABLE]: target.name }
  const lost = new CommandError(
    EXIT.failed,
    `lost the connection to the local node; nothing was built for ${target.name}`,
    'try again, and see `hg node logs`',
  )
  const socket = await connectToAgent(agentFolders(stateDirectory)).catch(() => undefined)
  if (socket === undefined) throw lost
  const request = { tool, compiler: NO_COMPILER, args, byHgbuild: true, announcesPlace, env }
  const components = { clock, socket, env, findProgram: () => undefined }
  const ending = await serveAgent(components, request, { silenceMs: LAUNCHER_SILENCE_MS })
  if ('exitCode' in ending) return { kind: 'exited', code: ending.exitCode }
  throw lost
}

/** The call has no local compiler. */
const NO_COMPILER = '/hybridgrid/no-compiler'

const isMakers = fields({ makers: list(text, Number.POSITIVE_INFINITY) })

/** How long a newly started node may take to discover its peers. */
const DISCOVERY_MS = 5_000
const POLL_MS = 100

/** Checks that some peer can build for the target. Otherwise rejects with a `CommandError` on what to install. */
export async function requirePeerForTarget(
  { ask, clock }: { readonly ask: AskAgent; readonly clock: Clock },
  { name, triple }: Target,
  node: EnsuredNode,
): Promise<void> {
  const cross = packageName(triple)
  const hint =
    (cross === undefined
      ? ''
      : `install a cross compiler locally (Debian: \`apt install gcc-${cross} g++-${cross}\`), or `) +
    `run \`hg node start\` on a machine of that platform that has a compiler`
  if (node.kind === 'none') {
    const why = `no local compiler can build for ${name}, and no node could be started: ${node.why}`
    throw new CommandError(EXIT.noNode, why, hint)
  }
  const until = clock.now() + (node.startedByUs ? DISCOVERY_MS : 0)
  for (;;) {
    const found = await ask('program-makers', isMakers, { target: name })
    if (found !== undefined && found.makers.length > 0) return
    if (clock.now() >= until) break
    await clock.sleep(POLL_MS)
  }
  const why = `--target=${name} is not possible: neither this machine nor any peer can build for ${name}`
  throw new CommandError(EXIT.failed, why, hint)
}

/** The suffix of Debian's cross compiler packages for a triple; undefined if there are none. */
function packageName(triple: string): string | undefined {
  if (isForWindows(triple)) return 'mingw-w64'
  return triple.includes('linux') ? triple.replaceAll('_', '-') : undefined
}
