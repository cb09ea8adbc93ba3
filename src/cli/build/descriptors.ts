import { closeSync, readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { ifThere } from '../../base/files/if-there.ts'

/** A file descriptor beyond stdio that is open in this process. */
export interface Descriptor {
  readonly number: number
  /** The target as Linux shows it: a path, `pipe:[123]`, `anon_inode:[eventpoll]`. */
  readonly target: string
  /** Whether child processes inherit it (close-on-exec is not set). */
  readonly inherited: boolean
}

/** Lists the open descriptors beyond stdio. Empty except on Linux. */
export function openDescriptors(): readonly Descriptor[] {
  return ifThere(() => readdirSync('/proc/self/fd').flatMap((name) => descriptor(Number(name)) ?? [])) ?? []
}

/**
 * Closes inherited descriptors beyond stdio, so that a background node does not hold open the pipes of the build that
 * started it. Node.js has already dealt with the low-numbered ones at startup.
 */
export function closeInherited(): void {
  for (const { number, inherited } of openDescriptors()) {
    if (!inherited) continue
    ifThere(() => closeSync(number)) // It may be closed already.
  }
}

/**
 * Guesses which descriptors the build would have inherited from its shell: make's jobserver, `<(…)`, `3>log`. Used when
 * no native launcher has recorded them. Node.js marks low descriptors close-on-exec at startup, so they are
 * distinguished from its own by their targets. Call this before opening anything else.
 */
export function descriptorsToPass(open: readonly Descriptor[], makeFlags: string): readonly number[] {
  const named = /--jobserver-(?:auth|fds)=(\d+),(\d+)/.exec(makeFlags)?.slice(1).map(Number) ?? []
  // make closes the jobserver for non-recursive recipes but leaves it in MAKEFLAGS; Node.js then reuses the numbers.
  const [reading, writing] = named.map((number) => open.find((each) => each.number === number)?.target)
  const jobserver =
    open.length === 0 || (reading !== undefined && reading === writing && /^pipe:/.test(reading)) ? named : []
  const isOwn = ({ number, target }: Descriptor) => {
    if (jobserver.includes(number)) return false
    // Node.js holds both ends of its internal pipes.
    return target.startsWith('anon_inode:') || open.filter((other) => other.target === target).length > 1
  }
  const found = open.filter((each) => !each.inherited && !isOwn(each)).map(({ number }) => number)
  return [...new Set([...found, ...jobserver])]
}

/** The `stdio` option for a child that inherits our stdio and these descriptors under the same numbers. */
export function stdioWith(descriptors: readonly number[]): ('inherit' | 'ignore' | number)[] {
  const last = Math.max(2, ...descriptors)
  return Array.from({ length: last + 1 }, (_, number) => {
    if (number <= 2) return 'inherit'
    return descriptors.includes(number) ? number : 'ignore'
  })
}

function descriptor(number: number): Descriptor | undefined {
  if (!(number > 2)) return undefined
  try {
    const flags = /^flags:\s*([0-7]+)$/m.exec(readFileSync(`/proc/self/fdinfo/${number}`, 'utf8'))?.[1] ?? '0'
    const inherited = (Number.parseInt(flags, 8) & O_CLOEXEC) === 0
    return { number, target: readlinkSync(`/proc/self/fd/${number}`), inherited }
  } catch {
    return undefined // The descriptor that was used to list the directory, now closed.
  }
}

const O_CLOEXEC = 0o2000000
