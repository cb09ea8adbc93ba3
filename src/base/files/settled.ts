import type { ChangeTimes, FileStat } from './sync-files.ts'

/** The coarsest timestamp resolution in use (FAT); it also covers the 1 s of ext3 and HFS+. */
export const TIMESTAMP_GRANULE_MS = 2_000

/**
 * Whether a file has settled, meaning that any change after `now` would alter its timestamps. Until then, equal
 * timestamps prove nothing, because two changes within one tick get the same timestamp.
 */
export function isSettled({ mtimeMs, ctimeMs }: ChangeTimes, now: number): boolean {
  return ctimeMs < now - TIMESTAMP_GRANULE_MS && Math.abs(mtimeMs - now) > TIMESTAMP_GRANULE_MS
}

/**
 * Like `isSettled`, with a shorter wait for large files that are costly to reread, such as a precompiled header that a
 * whole build needs. It applies only to file systems with sub-second timestamps, which tick at least every 10 ms.
 */
export function isLargeSettled({ size, ctimeMs }: Pick<FileStat, 'size' | 'ctimeMs'>, now: number): boolean {
  return size >= LARGE_FILE_BYTES && ctimeMs % 1_000 !== 0 && isUnchangedSince({ ctimeMs }, now)
}

/** Whether a file's last change was certainly before `time`. */
export function isUnchangedSince({ ctimeMs }: { readonly ctimeMs: number }, time: number): boolean {
  return ctimeMs < time - (ctimeMs % 1_000 === 0 ? TIMESTAMP_GRANULE_MS : FINE_GRANULE_MS)
}

/** Smaller files take less than a millisecond to hash. */
export const LARGE_FILE_BYTES = 1024 * 1024
/** A few kernel ticks; the kernel stamps files with the time of the last tick. */
export const FINE_GRANULE_MS = 50

/** Whether either rule applies. */
export function hasSettled(stat: ChangeTimes & { readonly size: number }, now: number): boolean {
  return isSettled(stat, now) || isLargeSettled(stat, now)
}
