/** Runs a file system operation; undefined if it fails, for example on a missing or unreadable file. */
export function ifThere<T>(work: () => T): T | undefined {
  try {
    return work()
  } catch {
    return undefined
  }
}
