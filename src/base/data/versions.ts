/** Compares versions numerically: `0.9.1` is older than `0.10.0`. */
export function isOlder(version: string, other: string): boolean {
  // Skip `localeCompare` if possible: its first call loads tables, which takes 15 ms.
  return version !== other && version.localeCompare(other, 'en', { numeric: true }) < 0
}

/** `0.10` for `0.10.2`. Programs work together only if this is the same: patch releases change no message. */
export function minorRelease(version: string): string {
  return version.split('.', 2).join('.')
}
