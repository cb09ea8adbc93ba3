/** A process that has ended, as Linux's process accounting records it. */
export interface EndedProcess {
  readonly pid: number
  readonly parent: number
  /** The first 15 characters of its program's name. */
  readonly name: string
  /** User and system time, without that of its children. */
  readonly cpuSeconds: number
}

/** The layout of `struct acct_v3`; see acct(5). */
const RECORD_BYTES = 64
const OFFSETS = { pid: 16, parent: 20, userTime: 32, systemTime: 34, name: 48 } as const
const TICKS_PER_SECOND = 100

/** The processes in an accounting file from byte `start` on, in the order in which they ended. */
export function endedProcesses(file: Buffer, start = 0): readonly EndedProcess[] {
  const processes: EndedProcess[] = []
  for (let at = start; at + RECORD_BYTES <= file.length; at += RECORD_BYTES) {
    const ticks = (offset: number) => expand(file.readUInt16LE(at + offset))
    processes.push({
      pid: file.readUInt32LE(at + OFFSETS.pid),
      parent: file.readUInt32LE(at + OFFSETS.parent),
      name: file.toString('latin1', at + OFFSETS.name, at + RECORD_BYTES).split('\0')[0] ?? '',
      cpuSeconds: (ticks(OFFSETS.userTime) + ticks(OFFSETS.systemTime)) / TICKS_PER_SECOND,
    })
  }
  return processes
}

/** A `comp_t` has a 13-bit mantissa and an exponent to base 8. */
function expand(packed: number): number {
  return (packed & 0x1fff) * 8 ** (packed >> 13)
}

export function totalSeconds(processes: readonly Pick<EndedProcess, 'cpuSeconds'>[]): number {
  return processes.reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0)
}
