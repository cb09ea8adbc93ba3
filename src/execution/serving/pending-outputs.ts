import { dirname, resolve } from 'node:path'
import { isSettled, TIMESTAMP_GRANULE_MS } from '../../base/files/settled.ts'
import { type FileStat, isSameStat, type SyncFiles } from '../../base/files/sync-files.ts'
import { OUTPUT_MAX_BYTES } from '../../base/limits/limits.ts'
import { baseName, inFolder, STDOUT_NAME } from '../../base/paths/file-name.ts'
import type { OutputMemory, Writing } from '../../contract/action.ts'

interface PendingOutput {
  readonly folder: string
  /** The outputs of one call have the same object. */
  readonly writer: { shared: boolean }
}

export interface PendingOutputsComponents {
  readonly files: Pick<SyncFiles, 'stat'>
  /** Calls `begin` for the hits that launchers serve by themselves. */
  readonly reports?: { catchUp(): void } | undefined
}

/**
 * Tracks which files the running calls write. Parallel builds sometimes make one object twice, with different options.
 */
export class PendingOutputs {
  readonly #components: PendingOutputsComponents
  /** By lower-case base name, because a directory can have several paths and a file system may ignore case. */
  readonly #outputs = new Map<string, Set<PendingOutput>>()

  constructor(components: PendingOutputsComponents) {
    this.#components = components
  }

  begin(cwd: string, outputs: Iterable<string>): Writing {
    this.#components.reports?.catchUp() // A hit that has ended must not count as simultaneous.
    const writer = { shared: false }
    const files = [...outputs].filter((output) => output !== STDOUT_NAME)
    const paths = new Set(files.map((output) => resolve(cwd, output)))
    const leave = [...paths].map((path) => this.#enter(path, writer))
    return {
      unlessShared: (read) => {
        const outputs = writer.shared ? undefined : read()
        this.#components.reports?.catchUp()
        return writer.shared ? undefined : outputs
      },
      end: () => {
        for (const left of leave) left()
      },
    }
  }

  #enter(path: string, writer: PendingOutput['writer']): () => void {
    const name = baseName(path).toLowerCase()
    const output = { folder: dirname(path), writer }
    const outputs = this.#outputs.get(name) ?? new Set()
    for (const other of outputs) {
      if (other.writer === writer || !this.#isSameFolder(other.folder, output.folder)) continue
      other.writer.shared = true
      writer.shared = true
    }
    this.#outputs.set(name, outputs.add(output))
    return () => {
      if (outputs.delete(output) && outputs.size === 0) this.#outputs.delete(name)
    }
  }

  #isSameFolder(one: string, other: string): boolean {
    if (one === other) return true
    const [a, b] = [one, other].map((folder) => this.#components.files.stat(folder))
    return isFile(a) && isFile(b) && a.dev === b.dev && a.ino === b.ino
  }
}

type Reserving = Omit<OutputMemory, 'release'>
type Found = ReturnType<SyncFiles['stat']>

/**
 * Records the state of a call's outputs before it runs. The returned function reads those that were written since. It
 * returns undefined if a call that succeeded has not written the first output, or if it is unclear whether this call wrote
 * one. `names` are the keys of the result.
 */
export function watchOutputs(
  files: Pick<SyncFiles, 'stat' | 'read' | 'clocks'>,
  cwd: string,
  outputs: readonly string[],
  wallTime: number,
  names: readonly string[] = outputs,
  maxBytes = OUTPUT_MAX_BYTES,
): (exitCode?: number) => ReadonlyMap<string, Uint8Array> | undefined {
  const before = outputs.map((name) => files.stat(inFolder(cwd, name)))
  const watches = outputs.map((name) => files.clocks?.watch(inFolder(cwd, name), wallTime))
  return (exitCode = 0) => {
    const written = new Map<string, Uint8Array>()
    for (const [index, name] of outputs.entries()) {
      const path = inFolder(cwd, name)
      const after = files.stat(path)
      // The first output has shown by now how far the clock of its file system is behind.
      const lagMs = isFile(after) ? (files.clocks?.lagOf(path, after) ?? 0) : 0
      const fate = fateOf(before[index], after, { wallTime, lagMs, isNew: watches[index] })
      if (fate === 'untouched' && (index > 0 || exitCode !== 0)) continue
      const bytes =
        fate === 'written' && isFile(after) && after.size <= maxBytes ? files.read(path, maxBytes) : undefined
      // The call has ended, so a change during the read is another program's.
      if (bytes === undefined || !isUnchanged(after, files.stat(path))) return undefined
      written.set(names[index] ?? name, bytes)
    }
    return written
  }
}

/** Waits for the memory to read a finished call's outputs. False if they are too large, or have changed meanwhile. */
export async function reserveForOutputs(
  { files, memory }: { readonly files: Pick<SyncFiles, 'stat'>; readonly memory: Reserving | undefined },
  cwd: string,
  outputs: readonly string[],
  signal: AbortSignal,
): Promise<boolean> {
  if (memory === undefined) return true
  const stats = () => outputs.map((name) => files.stat(inFolder(cwd, name)))
  const before = stats()
  const bytes = before.filter(isFile).reduce((sum, { size }) => sum + size, 0)
  if (!memory.fits(bytes)) return false
  await memory.reserve(bytes, signal)
  return stats().every((after, at) => after === before[at] || isUnchanged(before[at], after))
}

interface CallTimes {
  /** When the call began. */
  readonly wallTime: number
  readonly lagMs: number
  /** Judges a file by the clock of its own file system. */
  readonly isNew: ((file: FileStat) => boolean) | undefined
}

type Fate = 'written' | 'untouched' | 'unclear'

function fateOf(before: Found, after: Found, { wallTime, lagMs, isNew }: CallTimes): Fate {
  if (before === undefined && after === undefined) return 'untouched'
  // A cached result could not delete a file as the call did.
  if (typeof after !== 'object' || after.kind !== 'file' || before === 'blocked') return 'unclear'
  if (isUnchanged(before, after)) return isSettled(after, wallTime - lagMs) ? 'untouched' : 'unclear'
  return isNew?.(after) || after.mtimeMs >= wallTime - TIMESTAMP_GRANULE_MS ? 'written' : 'unclear'
}

function isUnchanged(before: Found, after: Found): boolean {
  return isFile(before) && isFile(after) && isSameStat(before, after)
}

function isFile(found: Found): found is FileStat {
  return typeof found === 'object'
}
