import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { FINE_GRANULE_MS, TIMESTAMP_GRANULE_MS } from '../../src/base/files/settled.ts'

/**
 * Waits until a file written to the temporary folder is newer than all that is there. Files written within one tick of the
 * kernel's clock get the same time, so make and ninja miss an edit that follows a build at once.
 */
export async function nextFileTime(): Promise<void> {
  const before = fileTime()
  do await setTimeout(1)
  while (fileTime() <= before)
}

/** Waits until the files written so far are old enough for a node to rely on their timestamps. */
export function filesSettle(): Promise<void> {
  return setTimeout(TIMESTAMP_GRANULE_MS + 2 * FINE_GRANULE_MS)
}

function fileTime(): bigint {
  const probe = mkdtempSync(join(tmpdir(), 'hg-time-'))
  const { mtimeNs } = statSync(probe, { bigint: true })
  rmSync(probe, { recursive: true })
  return mtimeNs
}
