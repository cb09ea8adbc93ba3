import { readFileSync } from 'node:fs'
import { ifThere } from '../files/if-there.ts'

/** The kernel's effective user ID, even under fakeroot, where the C library reports root. Undefined on Windows. */
export function userId(): number | undefined {
  const claimed = process.geteuid?.()
  if (claimed !== 0 || process.env['LD_PRELOAD'] === undefined) return claimed
  const status = ifThere(() => readFileSync('/proc/self/status', 'utf8')) ?? '' // There may be no /proc.
  return Number(/^Uid:\s+\d+\s+(\d+)/m.exec(status)?.[1] ?? claimed)
}
