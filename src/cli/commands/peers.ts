import { stripVTControlCharacters } from 'node:util'
import { pause } from '../../base/async/repeat.ts'
import { printable, printableLines } from '../../base/data/printable.ts'
import { fields, text } from '../../base/data/shape.ts'
import { GATHERING_MAX_MS } from '../../base/limits/idle-limits.ts'
import { type DistrustStatus, isDistrustList, isPeerMatches } from '../../status/distrust-listing.ts'
import { isLostList } from '../../status/lost-listing.ts'
import { unavailableLabel } from '../../status/machine-jobs.ts'
import { notJoined } from '../../status/not-joined.ts'
import { isWorkerList, type WorkerStatus } from '../../status/snapshot.ts'
import { isUnreachedList } from '../../status/unreached.ts'
import { askList, identifyCompilers, isAnything } from '../agent-client.ts'
import { type Command, type CommandCall, type Context, JSON_FLAG, option } from '../command.ts'
import { answered, commandFailed, usageError } from '../exit-codes.ts'
import { lostNotice, type PeerNotice, peerArgument } from '../peer-notices.ts'
import { type Paint, PLAIN, paintFor } from '../terminal/paint.ts'
import { type TableCell, textTable } from '../terminal/text-table.ts'
import { textWidth } from '../terminal/text-width.ts'
import { wrap } from '../terminal/wording.ts'

/** Nodes announce themselves once a second, so refreshing faster shows nothing new. */
const WATCH_MS = 1_000
/** Clears the terminal and moves the cursor to the top. */
const CLEAR = '\u001b[2J\u001b[H'

export const peers: Command = {
  words: ['peers'],
  summary: 'list the machines of the mesh, and those nearby that have not joined',
  flags: [JSON_FLAG, option('--watch', 'keep updating until you press Ctrl-C')],
  run: async ({ flags }, { ask, clock, env, terminal, interrupted }) => {
    const paint = paintFor(terminal.columns, env)
    const show = async () => {
      const members = answered(await ask('peers', isWorkerList))
      const unreached = await askList(ask, 'nearby-peers', isUnreachedList)
      const workers = [...members, ...notJoined(unreached)]
      const distrusted = await askList(ask, 'distrusted-peers', isDistrustList)
      const lost = await askList(ask, 'lost-peers', isLostList)
      if (flags.json === true) return `${JSON.stringify({ peers: workers, unreached, distrusted, lost })}\n`
      const losses = lost.map((peer) => lostNotice(peer, clock.wallTime()))
      return `${peersTable(workers, terminal.columns, paint)}${distrustedLines(distrusted, paint)}${unreachedLines([...losses, ...unreached], paint)}`
    }
    const clears = flags.watch === true && flags.json !== true && terminal.columns !== undefined
    if (flags.watch !== true) {
      // A node that a build has started leaves unused compilers alone until someone lists them.
      const wereListed = await ask('were-compilers-listed', isAnything).catch(() => undefined)
      if (wereListed === false) await identifyCompilers(ask)
    }
    do {
      const shown = await show()
      if (clears) terminal.raw?.(CLEAR)
      terminal.out(shown)
      if (flags.watch === true) await pause(clock, WATCH_MS, interrupted)
    } while (flags.watch === true && !interrupted.aborted)
  },
}

/** Lists the machines whose results are not used, whether or not they are running. */
function distrustedLines(distrusted: readonly DistrustStatus[], paint: Paint): string {
  return distrusted
    .map(({ id, name, state, by, reason }) => {
      const word = printable(peerArgument({ id, name }))
      const label = state === 'reported' ? `quarantined by ${by}` : state
      const unused = state === 'reported' ? 'its cached results are not used' : 'it and its results are not used'
      const line = `${label}: ${name}${reason === null ? '' : ` (${reason})`}; ${unused}`
      return `\n${paint.warn(printable(line))}\n  hint: \`hg jobs --from ${word}\` lists the objects to rebuild; \`hg peer unblock ${word}\` ends this\n`
    })
    .join('')
}

/** Lists the nodes that are lost or have not joined. An office may have many of the latter, so those with one hint share it. */
function unreachedLines(unreached: readonly PeerNotice[], paint: Paint): string {
  const groups = Map.groupBy(unreached, (peer) => (peer.reason === 'other-key' ? peer.hint : peer))
  return [...groups.values()]
    .map(
      (peers) =>
        `\n${peers.map(({ problem }) => `${paint.warn(problem)}\n`).join('')}  hint: ${printableLines(peers[0]?.hint ?? '')}\n`,
    )
    .join('')
}

/**
 * Formats the output of `hg peers`, marking this node with `*`. If rows exceed `columns`, compilers get their own
 * lines.
 */
export function peersTable(
  workers: readonly WorkerStatus[],
  columns = Number.POSITIVE_INFINITY,
  paint: Paint = PLAIN,
): string {
  const own = workers.find(({ self }) => self)?.toolchains ?? []
  const compilers = workers.map(({ joined, toolchains, fetchedPercent, upMs }) => {
    if (!joined) return '-'
    const fetching = typeof fetchedPercent === 'number' ? [`fetching one (${fetchedPercent}%)`] : []
    return (
      [...describeToolchains(toolchains, own), ...fetching].join(', ') ||
      (upMs < GATHERING_MAX_MS ? 'none found yet' : 'none')
    )
  })
  const rows = workers.map((worker) => rowOf(worker, paint))
  const head = HEAD.map((text) => ({ text, paint: paint.muted }))
  const lines = textTable([head.slice(0, -1), ...rows])
    .trimEnd()
    .split('\n')
  const width = Math.max(...lines.map((line) => textWidth(stripVTControlCharacters(line))))
  if (compilers.every((labels) => width + 2 + labels.length <= columns)) {
    return textTable([head, ...rows.map((row, index) => [...row, compilers[index] ?? ''])])
  }
  return lines
    .flatMap((line, index) => [line, ...wrap(compilers[index - 1] ?? '', columns - 4).map((each) => `    ${each}`)])
    .map((line) => `${line}\n`)
    .join('')
}

const HEAD = ['NAME', 'VERSION', 'ARCH', 'OS', 'SLOTS', 'LOAD', 'LATENCY', 'ROLE', 'COMPILERS'] as const

/** A peer's row, without the compilers column. */
function rowOf(worker: WorkerStatus, paint: Paint): readonly TableCell[] {
  const { name, version, arch, os, slots, running, failing, load, latencyMs, role, self } = worker
  if (!worker.joined) return [name, version || '-', '-', '-', '-', '-', '-', { text: 'not joined', paint: paint.warn }]
  return [
    { text: `${name}${self ? ' *' : ''}`, paint: paint.strong },
    version,
    arch,
    os,
    failing === true
      ? { text: 'failing', paint: paint.bad }
      : { text: unavailableLabel(worker) ?? `${running}/${slots}`, paint: running > 0 ? paint.good : String },
    load.toFixed(1),
    latencyMs === null ? '-' : `${latencyMs.toFixed(1)} ms`,
    role,
  ]
}

type Toolchains = WorkerStatus['toolchains']

/**
 * Lists a peer's compilers, merging gcc and g++ of one version. One that matches a local compiler only by version is
 * marked as a different build, because it gets none of this machine's compiles.
 */
function describeToolchains(toolchains: Toolchains, own: Toolchains): readonly string[] {
  const ownIds = new Set(own.map(({ id }) => id))
  const ownLabels = new Set(own.map(labelOf))
  const shared = new Set(toolchains.filter(({ id }) => ownIds.has(id)).map(labelOf))
  return [...new Set(toolchains.map(labelOf))].map((each) => {
    const note = ownLabels.has(each) && !shared.has(each) ? ', different build' : ''
    return `${each}${note})`
  })
}

function labelOf({ version, target }: Toolchains[number]): string {
  return `${version} (${target}`
}

export const peerBlock: Command = {
  words: ['peer', 'block'],
  summary: 'stop using a machine and all results that it has produced',
  notes: 'It can no longer compile here either. It need not be running. NAME is its name or id.',
  argument: 'NAME',
  flags: [],
  run: async (call, context) => {
    const name = await changePeer('block', call, context)
    context.terminal.out(`blocked ${name}; do a clean build to replace the objects that it has already produced\n`)
  },
}

export const peerUnblock: Command = {
  words: ['peer', 'unblock'],
  summary: 'use a blocked or quarantined machine again',
  notes: 'The results that it produced before stay unused.',
  argument: 'NAME',
  flags: [],
  run: async (call, context) => {
    context.terminal.out(`unblocked ${await changePeer('unblock', call, context)}\n`)
  },
}

const NO_MATCH = {
  block: (name: string) => `no other machine named ${name} is known`,
  unblock: (name: string) => `no machine named ${name} is blocked or quarantined`,
} as const

const isNotSaved = fields({ notSaved: text })
const isAnswer = (value: unknown) => isPeerMatches(value) || isNotSaved(value)

/** Has the node block or unblock the machine that the argument names. Resolves to its printable name. */
async function changePeer(verb: keyof typeof NO_MATCH, { argument }: CommandCall, { ask }: Context): Promise<string> {
  if (argument === undefined) throw usageError('no machine was named', `name one, as in \`hg peer ${verb} pi\``)
  const matches = answered(await ask(`${verb}-peer`, isAnswer, { peer: argument }))
  if (isNotSaved(matches)) throw commandFailed(`the change was not saved: ${matches.notSaved}`, 'see `hg doctor`')
  const [match, ...others] = matches
  if (match === undefined) throw commandFailed(NO_MATCH[verb](argument), '`hg peers` lists the machines')
  if (others.length > 0) {
    const hint = `give its id instead: ${matches.map(({ id }) => printable(id)).join(' or ')}`
    throw commandFailed(`${matches.length} machines are named ${argument}`, hint)
  }
  return printable(match.name)
}
