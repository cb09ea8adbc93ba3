import assert from 'node:assert/strict'
import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  statfsSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'

export type Entry =
  | { readonly kind: 'file'; readonly bytes: Buffer | string }
  | { readonly kind: 'link'; readonly target: string }
  | { readonly kind: 'directory' | 'absent' }

/** What each path becomes, in order. */
export type Change = ReadonlyMap<string, Entry>

const OVERLAYFS_MAGIC = 0x794c7630

/** Runs `work` while a change is in place. Files are replaced by renaming, as a package manager does. */
export async function withChange<T>(change: Change, work: () => Promise<T>): Promise<T> {
  const kept = mkdtempSync(join(tmpdir(), 'replaced-'))
  const undo = [() => rmSync(kept, { recursive: true })]
  const apply = (path: string, entry: Entry) => {
    if (!existsSync(dirname(path))) apply(dirname(path), { kind: 'directory' })
    assert.equal(statfsSync(dirname(path)).type, OVERLAYFS_MAGIC, `${path} is in the overlay`)
    if (entry.kind === 'directory' && isDirectory(path)) return
    if (lstatSync(path, { throwIfNoEntry: false })) {
      const original = join(kept, String(undo.length))
      renameSync(path, original)
      undo.push(() => renameSync(original, path))
    }
    undo.push(() => rmSync(path, { recursive: true, force: true }))
    if (entry.kind === 'file') writeFileSync(path, entry.bytes, { mode: 0o755 })
    else if (entry.kind === 'link') symlinkSync(entry.target, path)
    else if (entry.kind === 'directory') mkdirSync(path)
  }
  try {
    for (const [path, entry] of change) apply(path, entry)
    return await work()
  } finally {
    for (const step of undo.toReversed()) step()
  }
}

export function describeChange(change: Change): string {
  const files = [...change].filter(([, { kind }]) => kind === 'file')
  const shown = (files.length > 0 ? files : [...change]).slice(0, 1)
  const more = change.size > shown.length ? ` and ${change.size - shown.length} more` : ''
  return shown.map(([path, { kind }]) => `${kind} ${path}`).join(', ') + more
}

export function isDirectory(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory()
}
