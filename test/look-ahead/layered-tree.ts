import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { describeResult } from '../lab/command.ts'
import type { Host } from '../lab/host.ts'
import { cacheFolder } from '../lan/builds/debian-source.ts'

const COMMAND_MAX_MS = 1_200_000
/** Some projects record the time of the build. */
const ENV = { SOURCE_DATE_EPOCH: '1700000000' }

/** A source tree as an overlay mount, so that it is never copied and what a command writes is a directory of its own. */
export interface LayeredTree {
  /** Names the mount point, which configured trees and debug information record. */
  readonly name: string
  /** The topmost first. */
  readonly layers: readonly string[]
}

/** Runs a shell line in a tree. What it writes goes to `layer`, which exists only if it succeeds. */
export async function runInTree(host: Host, tree: LayeredTree, line: string, layer: string): Promise<void> {
  const cwd = join(folderOf(tree), 'tree')
  const [upper, work] = [`${layer}.new`, `${layer}.work`]
  for (const folder of [upper, work]) await rm(folder, { recursive: true, force: true })
  for (const folder of [cwd, upper, work]) await mkdir(folder, { recursive: true })
  const options = `lowerdir=${tree.layers.join(':')},upperdir=${upper},workdir=${work}`
  await mustRunOn(host, ['mount', '-t', 'overlay', '-o', options, 'overlay', cwd])
  try {
    await mustRunOn(host, ['sh', '-c', line], cwd)
  } finally {
    await mustRunOn(host, ['umount', '--lazy', cwd])
    await rm(work, { recursive: true })
  }
  await rename(upper, layer)
}

/** What a shell line writes in a tree. It is kept in the tests' cache, so that the line runs only once. */
export async function cachedLayer(host: Host, tree: LayeredTree, line: string): Promise<string> {
  const compiler = await mustRunOn(host, ['cc', '--version'])
  const hash = createHash('sha256').update(JSON.stringify([tree.layers, line, compiler]))
  const layer = join(folderOf(tree), hash.digest('hex').slice(0, 12))
  if (!existsSync(layer)) await runInTree(host, tree, line, layer)
  return layer
}

/** Returns the standard output of a command that must succeed. */
export async function mustRunOn(host: Host, argv: readonly string[], cwd = host.folder): Promise<string> {
  const result = await host.run(argv, { cwd, env: ENV, stderr: 'pipe', timeoutMs: COMMAND_MAX_MS })
  if (result.exitCode !== 0) throw new Error(describeResult({ ...result, argv }))
  return result.stdout
}

function folderOf({ name }: LayeredTree): string {
  return join(cacheFolder(), 'look-ahead', name)
}
