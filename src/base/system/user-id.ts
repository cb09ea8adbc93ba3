import { systemText } from '../files/if-there.ts'
/** The kernel's effective user ID, even under fakeroot, where the C library reports root. Undefined on Windows. */
export function userId(): number | undefined {
  const claimed = process.geteuid?.()
  if (claimed !== 0 || process.env['LD_PRELOAD'] === undefined) return claimed
  return Number(/^Uid:\s+\d+\s+(\d+)/m.exec(systemText('/proc/self/status'))?.[1] ?? claimed)
}
