import { join } from 'node:path'
import { printable } from '../../base/data/printable.ts'
import { newerDirectoryFormat, refuseNewerFormat } from '../../node/settings/stored-formats.ts'
import { listStored, removeStored } from '../../node/toolchain-answers.ts'
import {
  type InstalledStatus,
  installedStatus,
  isShippedList,
  isToolchainListing,
  type ShippedStatus,
  type ToolchainListing,
} from '../../status/toolchain-listing.ts'
import { readToolchainCache } from '../../toolchain/toolchain-cache.ts'
import { areUnchanged } from '../../toolchain/toolchain-files.ts'
import { identifyCompilers } from '../agent-client.ts'
import { type Command, type Context, JSON_FLAG, option, printResult } from '../command.ts'
import { commandFailed } from '../exit-codes.ts'
import { nodeSettings, type SettingsPlace } from '../nodes/node-settings.ts'
import { shippingHints } from '../shipping-hints.ts'
import { type Paint, PLAIN } from '../terminal/paint.ts'
import { textTable } from '../terminal/text-table.ts'
import { byteSize, dayAndTime } from '../terminal/wording.ts'

export const toolchains: Command = {
  words: ['toolchains'],
  summary: 'list this machine’s compilers and those fetched from peers',
  notes: 'A removed compiler is fetched again if a peer has built with it in the last half hour, or when it next does.',
  flags: [JSON_FLAG, option('--remove ID', 'remove a fetched compiler, or `all` of them')],
  run: async ({ flags }, context) => {
    if (typeof flags.remove === 'string') {
      const removed = await remove(flags.remove, context)
      return printResult(context, flags, { removed }, () => removedLines(removed))
    }
    const listing = await toolchainListing(context)
    printResult(context, flags, listing, (paint) => listingText(listing, context.clock.wallTime(), paint))
  },
}

/** Asks the node. If none is running, reads what it has stored. */
export async function toolchainListing(context: SettingsPlace & Pick<Context, 'ask'>): Promise<ToolchainListing> {
  const { ask, stateDirectory } = context
  await identifyCompilers(ask)
  const answer = await ask('toolchains', isToolchainListing)
  if (answer !== undefined) return answer
  refuseNewerFormat(newerDirectoryFormat(stateDirectory))
  const known = await readToolchainCache(join(stateDirectory, 'toolchains.json'))
  const current = known.filter(({ files }) => areUnchanged(files))
  const installed = [...new Map(current.map(({ toolchain }) => [toolchain.id, installedStatus(toolchain)])).values()]
  const { toolchainSize } = await nodeSettings({}, context)
  return { installed, ...(await listStored(stateDirectory)), maxBytes: toolchainSize, fetches: false, lacking: [] }
}

async function remove(name: string, { ask, stateDirectory }: Context): Promise<readonly ShippedStatus[]> {
  const answer = await ask('remove-toolchains', isShippedList, { name })
  if (answer === undefined) refuseNewerFormat(newerDirectoryFormat(stateDirectory))
  const removed = answer ?? (await removeStored(stateDirectory, name))
  if (removed.length > 0 || name === 'all') return removed
  throw commandFailed(`no fetched compiler has the id '${name}'`, '`hg toolchains` lists them')
}

function removedLines(removed: readonly ShippedStatus[]): string {
  const lines = removed.map(({ version, from }) => `removed ${printable(`${version} from ${from}`)}\n`)
  return lines.join('') || 'no compilers have been fetched\n'
}

const HEAD = ['ID', 'COMPILER', 'TARGET', 'ORIGIN', 'SIZE', 'LAST USED', 'STATE', 'PATH'] as const
const ID_SHOWN = 8

export function listingText(listing: ToolchainListing, now: number, paint: Paint = PLAIN): string {
  const { installed, shipped, bytes, maxBytes, lacking } = listing
  if (installed.length + shipped.length === 0) return 'no compilers are known; a running node finds those installed\n'
  const table = textTable([
    HEAD.map((text) => ({ text, paint: paint.muted })),
    ...installed.map(installedRow),
    ...shipped.map((each) => shippedRow(each, now)),
  ])
  const notes = [
    ...(bytes === 0 ? [] : [`fetched compilers take ${byteSize(bytes)} of ${byteSize(maxBytes)}`]),
    ...toolchainProblems(listing),
    ...shippingHints(lacking).map(({ problem, hint }) => `${problem}; ${hint}`),
  ]
  return table + (notes.length === 0 ? '' : `\n${notes.map((note) => `${printable(note)}\n`).join('')}`)
}

/** Why compilers could not be sent or fetched, one line each. */
export function toolchainProblems({ installed, shipped }: ToolchainListing): readonly string[] {
  return [
    ...installed.flatMap(({ driver, unshippable }) =>
      unshippable === null ? [] : `${driver} cannot be sent to peers: ${unshippable}`,
    ),
    ...shipped.flatMap(({ driver, from, failure }) =>
      failure === null ? [] : `${driver} from ${from} cannot be used: ${failure}`,
    ),
  ]
}

function installedRow({ id, version, target, driver }: InstalledStatus): readonly string[] {
  return [id.slice(0, ID_SHOWN), version, target, 'installed', '-', '-', 'ready', driver]
}

function shippedRow(toolchain: ShippedStatus, now: number): readonly string[] {
  const { id, version, target, driver, from, bytes, usedAt, state, percent } = toolchain
  return [
    id.slice(0, ID_SHOWN),
    version ?? '-',
    target ?? '-',
    from,
    bytes === null ? '-' : byteSize(bytes),
    usedAt === null ? '-' : dayAndTime(usedAt, now),
    state === 'fetching' || state === 'incomplete' ? `${state} (${percent}%)` : state,
    driver,
  ]
}
