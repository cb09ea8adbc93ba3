import { absolutePath, folderOf } from '../../../base/file-name.ts'
import type { SyncFiles } from '../../../base/sync-files.ts'
import { joinedPath } from '../includes/header-name.ts'

/** bfd reads the first of these that exists; the first is below its usual installation prefix. */
const CONFIGURATIONS = ['/usr/etc/ld.so.conf', '/etc/ld.so.conf']
const CONFIGURATION_MAX_BYTES = 64 * 1024
const INCLUDE_MAX_DEPTH = 4

/** The directories in `ld.so.conf`, where bfd looks for the dependencies of shared libraries. Undefined if unknown. */
export function configuredFolders(disk: SyncFiles): readonly string[] | undefined {
  const folders: string[] = []
  const read = (path: string, depth: number): boolean => {
    const text = Buffer.from(disk.read(path, CONFIGURATION_MAX_BYTES) ?? []).toString()
    return text.split('\n').every((line) => {
      const [first = '', ...patterns] = line.replace(/#.*/, '').trim().split(/\s+/)
      if (first !== 'include') {
        if (first.startsWith('/')) folders.push(first.replace(/=.*/, ''))
        return true
      }
      const included = patterns.map((pattern) => matching(disk, absolutePath(folderOf(path), pattern)))
      return depth < INCLUDE_MAX_DEPTH && included.every((paths) => paths?.every((file) => read(file, depth + 1)))
    })
  }
  return CONFIGURATIONS.every((path) => read(path, 0)) ? folders : undefined
}

/** Expands a pattern of the form `DIRECTORY/*SUFFIX`. */
function matching(disk: SyncFiles, pattern: string): readonly string[] | undefined {
  if (!/[*?[]/.test(pattern)) return [pattern]
  const [, folder, suffix = ''] = /^([^*?[]*)\/\*([^*?[/]*)$/.exec(pattern) ?? []
  if (folder === undefined) return undefined
  const stat = disk.stat(folder)
  if (stat === undefined) return []
  const names = stat === 'blocked' ? undefined : disk.list(folder, stat.dev)
  return names?.filter((name) => name.endsWith(suffix)).map((name) => joinedPath(folder, name))
}
