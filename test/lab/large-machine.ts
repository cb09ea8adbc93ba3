import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { lstatSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmdirSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** Whether nodes run as on sixteen cores, and projects have large inode numbers. That needs a mount namespace of its own. */
export const IS_LARGE_MACHINE = process.env['HG_LARGE_MACHINE'] === '1'

/** The variables with which a node sees sixteen cores, and uses its scan thread and the launcher's checks for every compile. */
export const SIXTEEN_CORES = {
  NODE_OPTIONS: `--import=${JSON.stringify(join(import.meta.dirname, 'cores/sixteen-cores.js'))}`,
  HG_EAGER_OFFLOAD: '1',
}

/** Asserts that the scan thread of such a node has read new files, and that launchers have checked known ones. */
export function assertWorkWasOffloaded(stateDirectory: string): void {
  const kinds = new Set(readFileSync(join(stateDirectory, 'offloaded'), 'utf8').trim().split('\n'))
  assert.deepEqual([...kinds].sort(), ['check', 'scan'])
}

/**
 * On a large machine, the files that are in `directory` have inode numbers above 2^53 during `work`, and keep them when they
 * are edited. What `work` has written there is gone afterwards.
 */
export async function onMachinesFileSystem<T>(directory: string, work: () => Promise<T>): Promise<T> {
  if (!IS_LARGE_MACHINE) return work()
  const layer = mkdtempSync(join(tmpdir(), 'hg-layer-'))
  execFileSync('mount', ['-t', 'tmpfs', 'none', layer])
  for (const name of ['upper', 'work']) mkdirSync(join(layer, name))
  // `xino` puts the number of a file's layer into the highest bits, and `index` keeps hard links together.
  const options = `xino=on,index=on,lowerdir=${directory},upperdir=${layer}/upper,workdir=${layer}/work`
  execFileSync('mount', ['-t', 'overlay', 'none', '-o', options, directory])
  try {
    const [name = ''] = readdirSync(directory)
    assert.ok(!Number.isSafeInteger(lstatSync(join(directory, name)).ino), 'inode numbers are large')
    return await work()
  } finally {
    execFileSync('umount', ['--lazy', directory, layer])
    rmdirSync(layer)
  }
}
