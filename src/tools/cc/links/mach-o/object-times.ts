import { asBuffer } from '../../../../base/bytes.ts'
import { absolutePath } from '../../../../base/file-name.ts'
import { INCLUDE_FILE_MAX_BYTES } from '../../../../base/limits.ts'
import type { SyncFiles } from '../../../../base/sync-files.ts'
import { type Archive, readArchive } from '../../../../toolchain/formats/archive.ts'
import type { ObjectTime } from './debug-map.ts'

/** The times that a link would record now. A debug map names an object by its path, or as `ARCHIVE(MEMBER)`. */
export function objectTimes(files: Pick<SyncFiles, 'stat' | 'read'>, cwd: string): ObjectTime {
  const archives = new Map<string, Archive['times'] | 'hashed' | undefined>()
  const read = (path: string) => {
    const bytes = files.read(path, INCLUDE_FILE_MAX_BYTES)
    return bytes && (readArchive(asBuffer(bytes))?.times ?? 'hashed')
  }
  return (name, recorded) => {
    const stat = files.stat(absolutePath(cwd, name))
    if (stat !== undefined) return stat === 'blocked' ? undefined : Math.floor(stat.mtimeMs / 1000)
    const [, archive, member] = /^(.+)\(([^/]+)\)$/s.exec(name) ?? []
    // The object that LTO made is gone.
    if (archive === undefined) return recorded
    if (!archives.has(archive)) archives.set(archive, read(absolutePath(cwd, archive)))
    const times = archives.get(archive)
    // The key has all bytes of a universal archive, including its times.
    if (times === 'hashed') return recorded
    const [seconds, ...others] = new Set(times?.filter((each) => each.name === member).map((each) => each.seconds))
    return others.length === 0 ? seconds : undefined
  }
}
