import { randomInt } from 'node:crypto'
import { type FileHandle, lstat, open, readdir, readlink, realpath, rename, rm, stat } from 'node:fs/promises'
import { basename, dirname, join, resolve } from 'node:path'
import { errnoOf } from '../base/errors.ts'

export interface ArchiveFileInit {
  readonly file: string
  /** The permissions that the caller's umask leaves. */
  readonly mode: number
  /** How every archive begins. */
  readonly header: Buffer
}

/** A running export writes far more often. Process ids would mean nothing in another container. */
const ABANDONED_MS = 60_000

/**
 * Has `fill` write a temporary file, which replaces the archive if `fill` resolves to true. Symbolic links are followed,
 * and the archive gains no permission that it lacked.
 */
export async function replaceArchive(
  { file, mode, header }: ArchiveFileInit,
  fill: (handle: FileHandle) => Promise<boolean>,
): Promise<void> {
  const existing = await stat(file).catch((error: unknown) => {
    if (errnoOf(error) !== 'ENOENT') throw error // A loop of links, or a link that the system refuses to follow.
  })
  const target = await followLinks(file)
  const temporary = `${target}.${randomInt(2 ** 32)}.tmp`
  const handle = await open(temporary, 'wx', 0o600)
  try {
    await removeAbandoned(target, header, (await handle.stat()).mtimeMs).catch(() => undefined) // They only take space.
    if (!(await fill(handle))) return
    await handle.chmod(mode & (existing?.mode ?? mode) & 0o666).catch(() => undefined) // Some disks have no permissions.
    await handle.close()
    await rename(temporary, target)
  } finally {
    await handle.close()
    await rm(temporary, { force: true })
  }
}

/** Unlike `realpath`, this also finds a target that does not exist yet. */
async function followLinks(file: string): Promise<string> {
  const link = await readlink(file).catch(() => undefined)
  return link === undefined ? file : followLinks(resolve(await realpath(dirname(file)), link))
}

/** Removes the temporary files of exports that were killed. */
async function removeAbandoned(target: string, header: Buffer, now: number): Promise<void> {
  for (const name of await readdir(dirname(target))) {
    if (/^(.*)\.\d+\.tmp$/s.exec(name)?.[1] !== basename(target)) continue
    const file = join(dirname(target), name)
    const stats = await lstat(file)
    if (!stats.isFile() || now - stats.mtimeMs < ABANDONED_MS) continue
    const handle = await open(file)
    const { buffer } = await handle.read({ buffer: Buffer.alloc(header.length) }).finally(() => handle.close())
    if (buffer.equals(header)) await rm(file)
  }
}
