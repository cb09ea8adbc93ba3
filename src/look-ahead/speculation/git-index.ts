const HEADER_BYTES = 12
/** The times, inode, mode, owner and size that precede an entry's object name. */
const STAT_BYTES = 40
const FLAGS = { assumeValid: 0x8000, extended: 0x4000, length: 0x0fff } as const

/**
 * The paths in git's index, or none if it is not understood. It leaves out those that are marked `assume-unchanged`,
 * `skip-worktree` or `intent-to-add`, whose contents are not meant to be committed. Spec: gitformat-index(5)
 */
export function trackedPaths(index: Buffer): ReadonlySet<string> {
  // Only the repository's configuration tells whether it uses SHA-1 or SHA-256.
  return entries(index, 20) ?? entries(index, 32) ?? new Set()
}

function entries(index: Buffer, hashBytes: number): ReadonlySet<string> | undefined {
  if (index.length < HEADER_BYTES || index.toString('latin1', 0, 4) !== 'DIRC') return undefined
  const version = index.readUInt32BE(4)
  const paths = new Set<string>()
  let [at, path] = [HEADER_BYTES, '']
  for (let left = index.readUInt32BE(8); left > 0; left -= 1) {
    const start = at
    at += STAT_BYTES + hashBytes + 2
    if (version > 4 || at > index.length) return undefined
    const flags = index.readUInt16BE(at - 2)
    if (flags & FLAGS.extended) at += 2
    // Version 4 says how much of the previous path to remove.
    let removed = version === 4 ? -1 : path.length
    for (let byte = version === 4 ? 0x80 : 0; byte & 0x80; removed = 0x80 * (removed + 1) + (byte & 0x7f))
      byte = index[at++] ?? 0
    const end = index.indexOf(0, at)
    path = path.slice(0, path.length - removed) + index.toString('latin1', at, end)
    if (end < 0 || Math.min(path.length, FLAGS.length) !== (flags & FLAGS.length)) return undefined
    if (!(flags & (FLAGS.assumeValid | FLAGS.extended))) paths.add(Buffer.from(path, 'latin1').toString())
    at = version === 4 ? end + 1 : start + ((end - start + 8) & ~7)
  }
  return paths
}
