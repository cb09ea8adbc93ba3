import type { Clock } from '../../base/clock.ts'
import { fields, list, text } from '../../base/data/shape.ts'
import { isForWindows, type Target } from '../../toolchain/targets.ts'
import type { AskAgent } from '../agent-client.ts'
import { CommandError, EXIT } from '../exit-codes.ts'
import type { EnsuredNode } from '../nodes/ensure-node.ts'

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
