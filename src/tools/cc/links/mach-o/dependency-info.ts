import { asBuffer } from '../../../../base/data/bytes.ts'

/** What a Mach-O linker reports with `-dependency_info`. Paths are as it spelled them, each once. */
export interface DependencyInfo {
  /** Some are no files: linkers also list install names, members of archives and the object that LTO made. */
  readonly inputs: readonly string[]
  /** Where it looked for a library in vain. */
  readonly missing: readonly string[]
  readonly outputs: readonly string[]
}

export const DEPENDENCY_INFO_OPTION = '-dependency_info'

/** The driver's arguments that make the linker write its report to `path`. */
export function dependencyInfoArgs(path: string): readonly string[] {
  return ['-Xlinker', DEPENDENCY_INFO_OPTION, '-Xlinker', path]
}

const VERSION = 0x00
const KINDS: ReadonlyMap<number, keyof DependencyInfo> = new Map([
  [0x10, 'inputs'],
  [0x11, 'missing'],
  [0x40, 'outputs'],
])

/**
 * Parses records of one opcode byte and a string that ends in NUL. Linkers sort them by opcode, so a report without an
 * output is incomplete. Undefined for that, for an unknown opcode, and for a path that is not UTF-8.
 */
export function parseDependencyInfo(file: Uint8Array): DependencyInfo | undefined {
  const bytes = asBuffer(file)
  const found = { inputs: new Set<string>(), missing: new Set<string>(), outputs: new Set<string>() }
  if (bytes[0] !== VERSION) return undefined
  for (let at = 0; at < bytes.length;) {
    const end = bytes.indexOf(0, at + 1)
    if (end < 0) return undefined
    if (at > 0) {
      const kind = KINDS.get(bytes.readUInt8(at))
      const path = bytes.toString('utf8', at + 1, end)
      if (kind === undefined || path.includes('\uFFFD')) return undefined
      if (path !== '') found[kind].add(path)
    }
    at = end + 1
  }
  const { inputs, missing, outputs } = found
  return outputs.size === 0 ? undefined : { inputs: [...inputs], missing: [...missing], outputs: [...outputs] }
}
