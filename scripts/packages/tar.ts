import { lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import { pack } from 'tar-stream'

export interface TarEntry {
  /** With forward slashes; a directory's ends in one. */
  readonly name: string
  readonly mode: number
  readonly bytes?: Uint8Array
  /** The target of a symbolic link. */
  readonly link?: string
}

/** Equal inputs give equal archives. GNU tar warns about a time of zero. */
export const MODIFIED_AT = new Date('2020-01-01T00:00Z')

/** `name` in `folder` and all below it, sorted, and readable by everyone whatever the umask was. */
export function tarEntries(folder: string, name: string): readonly TarEntry[] {
  const path = join(folder, name)
  const stat = lstatSync(path)
  if (stat.isSymbolicLink()) return [{ name, mode: 0o777, link: readlinkSync(path) }]
  if (!stat.isDirectory()) return [{ name, mode: stat.mode & 0o100 ? 0o755 : 0o644, bytes: readFileSync(path) }]
  const children = readdirSync(path).sort()
  return [{ name: `${name}/`, mode: 0o755 }, ...children.flatMap((child) => tarEntries(folder, `${name}/${child}`))]
}

/**
 * A gzipped archive whose files belong to root. The `tar` of macOS lacks the options of GNU's, and adds extended attributes in
 * headers that dpkg refuses.
 */
export async function tarGzipped(entries: readonly TarEntry[]): Promise<Uint8Array> {
  const archive = pack()
  for (const { name, mode, bytes = new Uint8Array(), link = '' } of entries) {
    const type = link !== '' ? 'symlink' : name.endsWith('/') ? 'directory' : 'file'
    archive.entry({ name, mode, type, linkname: link, mtime: MODIFIED_AT }, Buffer.from(bytes))
  }
  archive.finalize()
  return gzipSync(await buffer(archive))
}
